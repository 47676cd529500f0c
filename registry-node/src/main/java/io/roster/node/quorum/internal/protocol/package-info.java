/** The quorum protocol, without clock, thread or socket. */
@NullMarked
package io.roster.node.quorum.internal.protocol;

import org.jspecify.annotations.NullMarked;
