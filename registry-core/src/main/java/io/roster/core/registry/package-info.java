/**
 * Node-local registries with unique or duplicate keys.
 *
 * <p>Differences from Elixir:
 *
 * <ul>
 *   <li>A registry is not a process, and lives as long as its system.
 *   <li>There is no number of partitions for keys, because the bins of a concurrent map act as
 *       partitions.
 *   <li>A predicate on key and value replaces the match specification.
 *   <li>Listeners are called by the thread that registers or terminates the process, so a holder's
 *       events are in order.
 * </ul>
 */
@NullMarked
package io.roster.core.registry;

import org.jspecify.annotations.NullMarked;
