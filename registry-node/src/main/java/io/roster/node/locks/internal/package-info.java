/** The holders of this node's locks. */
@NullMarked
package io.roster.node.locks.internal;

import org.jspecify.annotations.NullMarked;
