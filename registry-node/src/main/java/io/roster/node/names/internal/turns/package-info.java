/** The order in which those who wait for a name or lock try to take it. */
@NullMarked
package io.roster.node.names.internal.turns;

import org.jspecify.annotations.NullMarked;
