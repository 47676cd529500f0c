/**
 * Supervision trees. Start with {@link io.roster.core.supervisor.Supervisor}.
 *
 * <p>Differences from OTP:
 *
 * <ul>
 *   <li>The window of the restart limit is exact. OTP counts whole seconds, so its result depends
 *       on rounding.
 *   <li>A failed restart is retried after a back-off, because a tight loop would starve the node.
 *   <li>Under {@code oneForOne} and a dynamic supervisor, a slow start or stop delays no other
 *       child. A group restart blocks, as in OTP.
 *   <li>Requests wait up to 100 ms for restarts in progress, so that a caller who has seen a child
 *       exit sees the result of its restart.
 *   <li>A child whose {@code init} calls the supervisor that waits for it gets an exception, where
 *       OTP deadlocks. It still deadlocks if {@code init} waits for a task or thread that makes
 *       this call.
 *   <li>A child that has unlinked itself is still supervised.
 *   <li>A child that stands by takes over its name within a second of the release.
 *   <li>Specifications are checked at construction and can close over their arguments, so there is
 *       no {@code check_childspecs}, {@code extra_arguments} or {@code simple_one_for_one}.
 * </ul>
 */
@NullMarked
package io.roster.core.supervisor;

import org.jspecify.annotations.NullMarked;
