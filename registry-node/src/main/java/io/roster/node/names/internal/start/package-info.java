/** Holds registrations while a node starts. */
@NullMarked
package io.roster.node.names.internal.start;

import org.jspecify.annotations.NullMarked;
