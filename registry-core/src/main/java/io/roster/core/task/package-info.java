/**
 * Processes that compute one value. Start with {@link io.roster.core.task.Task}.
 *
 * <p>Differences from Elixir:
 *
 * <ul>
 *   <li>A timeout or a failure is a value. {@code awaitAll} kills nothing at the first failure.
 *   <li>{@code Task.yield} is {@code poll}, and {@code thenCast} replaces the result message of
 *       {@code async_nolink}.
 *   <li>A task runs on the node of its owner.
 *   <li>A stream kills a task that times out and reports it with its input. A stream that is read
 *       outside a process must be closed.
 * </ul>
 */
@NullMarked
package io.roster.core.task;

import org.jspecify.annotations.NullMarked;
