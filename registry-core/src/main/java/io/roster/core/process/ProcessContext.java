package io.roster.core.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The operations that a process performs on its own behalf. Only that process may call them, and
 * they throw {@link ProcessExited} once it is dead. Any thread may call {@link #pid}, {@link
 * #system}, {@link #parent}, {@link #ancestors}, {@link #trapsExits} and {@link #label} at any
 * time.
 */
public interface ProcessContext {

  Pid pid();

  ProcessSystem system();

  /** The process that started this one, if any. */
  Optional<Pid> parent();

  /** The parent, its parent and so on. */
  List<Pid> ancestors();

  /** Sends a message without blocking. */
  SendResult send(Destination to, Object message);

  /**
   * Sends a message after {@code delay}. If {@code to} is a local pid, the timer is cancelled when
   * that process exits, or immediately if it is already dead.
   */
  Scheduled sendAfter(Duration delay, Destination to, Object message);

  /**
   * Passes this process's outgoing messages, replies, exit signals, links, unlinks and timer starts
   * to {@code executor}, which may delay or drop them. Each task sends one signal and may run on
   * any thread, even after the process exits. {@code Runnable::run} restores the default.
   *
   * <p>Such sends return {@code Delivered}; later failures are not reported. A call stays pending
   * until its reply is sent, it times out or this process exits.
   *
   * <p>Calls, monitors, registrations, spawns and messages to this process itself bypass the
   * executor, so they can overtake delayed signals.
   *
   * @param executor must not block, and must be thread-safe if several threads act for this process
   */
  void sendThrough(Executor executor);

  /**
   * Takes the oldest message, waiting if necessary.
   *
   * @throws IllegalStateException in a server, or outside the process's own thread
   */
  default Object receive() {
    return receive(message -> true);
  }

  default Optional<Object> receive(Duration timeout) {
    return receive(message -> true, timeout);
  }

  /** Takes the oldest message of {@code type} and leaves the others queued. */
  default <T> T receive(Class<T> type) {
    return type.cast(receive(type::isInstance));
  }

  default <T> Optional<T> receive(Class<T> type, Duration timeout) {
    return receive(type::isInstance, timeout).map(type::cast);
  }

  /** Takes the oldest matching message and leaves the others queued. */
  Object receive(Predicate<Object> wanted);

  /** Takes the oldest matching message, or returns empty after {@code timeout}. */
  Optional<Object> receive(Predicate<Object> wanted, Duration timeout);

  /** Starts a plain process. */
  Pid spawn(ProcessBody body);

  /** Starts a plain process and links to it atomically. */
  Pid spawnLink(ProcessBody body);

  /** Starts a plain process and monitors it atomically. */
  Monitored spawnMonitor(ProcessBody body);

  /**
   * Starts and monitors {@code startable} atomically, then waits for its {@code init}. A failed
   * start leaves no monitor and no {@code Down}.
   *
   * @see <a
   *     href="https://www.erlang.org/doc/apps/stdlib/gen_server.html#start_monitor/3">start_monitor</a>
   */
  <H> StartResult<MonitoredHandle<H>> startMonitor(Startable<H> startable, StartOptions options);

  /**
   * Links two processes: when one exits, the other gets an exit signal. Idempotent. If {@code
   * other} is dead, this process gets the signal {@code NoProcess}.
   */
  void link(Pid other);

  /** Removes the link. It delivers no exit signal after this method returns. */
  void unlink(Pid other);

  /**
   * Creates a monitor that delivers one {@code Down} when {@code target} exits. A name or alias is
   * resolved once, now. If the process moves, a monitor by name follows it; a monitor by pid or
   * alias fires with {@code Moved}.
   */
  Ref monitor(Destination target);

  /**
   * Monitors the owner of {@code name} across moves. The {@code Down} contains the name and the
   * local node. Like a call, it finds a global name that has not reached this node yet, and wakes
   * an idle worker. It does not wait for that.
   */
  Ref monitor(Via name);

  /** Removes a monitor. Returns true if it had not fired. */
  boolean demonitor(Ref monitor);

  /** Like {@link #demonitor}, and also removes the monitor's {@code Down} from the mailbox. */
  boolean demonitorAndFlush(Ref monitor);

  /**
   * Wraps the message being handled with its caller's deadline and monitor. A server that defers
   * the message can later pass the result to {@link ProcessSystem#dropIfExpired}.
   */
  Signal.Message envelope(Object message);

  /**
   * Fails the call in an {@link #envelope} as if this process had exited with {@code reason}. Does
   * nothing if no caller is waiting.
   */
  void refuse(Signal.Message call, ExitReason reason);

  /**
   * Sets the number of messages that this server has deferred. They count against its mailbox
   * limit. Returns whether the mailbox still has room.
   */
  boolean postponed(int messages);

  /** Sets whether exit signals arrive as messages. Returns the previous setting. */
  boolean trapExits(boolean trap);

  boolean trapsExits();

  /**
   * Describes this process in {@link ProcessInfo} and reports. The value must be immutable.
   *
   * @see <a href="https://www.erlang.org/doc/apps/stdlib/proc_lib.html#set_label/1">set_label</a>
   */
  void setLabel(Object label);

  /** See {@link ProcessInfo#label}. */
  String label();

  /** Exits this process. Never returns. */
  void exit(ExitReason reason);

  /** Sends an exit signal to another process. */
  void exit(Pid other, ExitReason reason);

  /** Creates a revocable address for this process. */
  Alias alias();

  /** Creates an alias that accepts one message. */
  Alias aliasForOne();

  /** Revokes an alias and returns whether it was active. Queued messages remain. */
  boolean unalias(Alias alias);

  /** Registers a local name. */
  Registration register(ProcessName name);

  /** Same as {@link #register(ProcessName)}. */
  default Registration register(String name) {
    return register(new ProcessName(name));
  }

  /** Releases a local name. Returns whether this process held it. */
  boolean unregister(ProcessName name);

  /** Same as {@link #unregister(ProcessName)}. */
  default boolean unregister(String name) {
    return unregister(new ProcessName(name));
  }

  record Monitored(Pid pid, Ref monitor) {}

  record MonitoredHandle<H>(H handle, Ref monitor) {}
}
