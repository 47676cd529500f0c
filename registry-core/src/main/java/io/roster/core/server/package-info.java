/**
 * Servers and calls. Start with {@link io.roster.core.server.GenServer}.
 *
 * <p>Differences from {@code gen_server}:
 *
 * <ul>
 *   <li>A request carries its reply handle, so that the compiler checks the type of the reply. A
 *       null reply works only within a node.
 *   <li>When a server exits, local calls in its mailbox fail with {@code NoProcess}, so they are
 *       safe to retry. The current call and remote calls get the exit reason. In OTP, every caller
 *       does. If that reason is itself {@code NoProcess}, it is wrapped in {@code Crashed}.
 *   <li>A call that timed out in the mailbox is dropped. There is no {@code infinity}: use a long
 *       duration.
 *   <li>{@code Init.fail} notifies only the starter, and linked processes keep running.
 *   <li>A stop runs {@code terminate} whether the server traps exits or not, and returns the exit
 *       reason.
 *   <li>An interrupt flag that a handler leaves set is cleared before the next message.
 *   <li>An agent is local, because functions cannot be sent to other nodes.
 * </ul>
 */
@NullMarked
package io.roster.core.server;

import org.jspecify.annotations.NullMarked;
