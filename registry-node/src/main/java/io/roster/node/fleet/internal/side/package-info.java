/** Which nodes may run workers. Start at {@code WorkingSide}. */
@NullMarked
package io.roster.node.fleet.internal.side;

import org.jspecify.annotations.NullMarked;
