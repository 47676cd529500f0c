/** The port for the store of shards and states, and an implementation in memory. */
@NullMarked
package io.roster.node.fleet.internal.store;

import org.jspecify.annotations.NullMarked;
