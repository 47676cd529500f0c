/**
 * The API for processes: start them, send messages, link, monitor and inspect.
 *
 * <p>An exit releases the process's names, removes it from the process table, fires its links and
 * then its monitors, and last notifies a waiting starter. A killed process whose code ignores the
 * interrupt is reported after a second.
 *
 * <p>Processes are not preempted. If others wait for its core, a process yields after 128 sends or
 * lookups, and a server after 256 messages. A server keeps its thread for one turn, and a plain
 * process until it exits. Threads are then reused, so code that saves a process's thread and
 * interrupts it later may terminate another process.
 *
 * <p>Differences from Erlang/OTP:
 *
 * <ul>
 *   <li>A name is a string of 1 to 255 bytes, and a process may have several. A node uses {@code
 *       roster} and {@code roster.PART} itself.
 *   <li>An alias can be monitored. Revoking it does not fire the monitor.
 *   <li>A timer to a remote pid or an alias remains until it fires.
 *   <li>Only a server changes its state, so there is no {@code sys:replace_state}.
 *   <li>A process has one tracer, and remembers at most 64 ancestors.
 *   <li>There is no {@code hibernate}, because an idle server has no stack and no thread.
 * </ul>
 */
@NullMarked
package io.roster.core.process;

import org.jspecify.annotations.NullMarked;
