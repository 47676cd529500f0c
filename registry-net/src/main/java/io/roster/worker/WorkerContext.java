package io.roster.worker;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ServerRef;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/**
 * The services of a worker. Its {@link WorkerType.Factory} and {@link Worker#onStart} get them.
 * Thread-safe.
 */
public interface WorkerContext extends Workers {

  /** The worker's global name. */
  ProcessName name();

  /** The id of a {@linkplain WorkerType#perId worker with an id}; otherwise its name. */
  String id();

  NodeName node();

  /** The global names. {@code provided(GlobalNames.class)} has the whole API of a node. */
  NameRegistry names();

  /** A reference to whichever server owns a global name at each use. */
  <M> ServerRef<M> ref(String name);

  /**
   * Timer actions must not block. The worker is not passivated while one is pending. To get a
   * message instead, use {@link #sendAfter}.
   */
  Timers timers();

  /** The worker's current process, for monitors, links and sends. Use it only in that process. */
  default ProcessContext self() {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sends one of the worker's messages to the worker after {@code delay}. The worker is not
   * passivated meanwhile, but the timer ends if it moves or restarts: {@link #schedule} sets one
   * that lasts.
   */
  default Timers.Scheduled sendAfter(Duration delay, Object message) {
    return self().sendAfter(delay, self().pid(), message);
  }

  /**
   * Subscribes the worker's process to a topic, until it exits. It is not passivated meanwhile.
   * Publications of the worker's message type go to {@code handle}, and others to {@code
   * handleSignal}. {@link WorkerType#withTopics} makes a subscription that lasts.
   */
  default void subscribe(String topic) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /** Reverses {@link #subscribe}. */
  default void unsubscribe(String topic) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sends a message to the subscribers of a topic on all nodes. From a handler, it leaves with the
   * handler's replies.
   *
   * @throws IllegalArgumentException if the message cannot be encoded
   */
  default void publish(String topic, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sends a message that the receiver handles exactly once, and in order with the other messages
   * that this worker sends to it in this way. The message is stored with this worker's state, so it
   * is not sent if the handler throws. Both types need the default durability.
   *
   * <p>Only a handler or {@link Worker#onStart} may call this method, {@link #schedule} and {@link
   * #cancel}.
   *
   * <p>A sender that ends or is stopped still delivers, except for a declared worker after {@code
   * Fleet.stop}. The sender keeps trying while the receiver cannot start. If the receiver is not
   * declared, the message becomes a dead letter of the sender, even if the receiver ended itself
   * with that message and the confirmation was lost.
   *
   * @param id the id, or the name of a declared worker
   * @param message has at most 1 MiB
   * @throws IllegalArgumentException if the message cannot be stored, or as {@link #worker} does
   */
  default <M> void send(WorkerType<?, M, ?> type, String id, M message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Starts a job, which runs beside this worker. As with {@link #send}, it is stored with the
   * state, so it does not run if the handler throws.
   *
   * <p>The job's result or final failure comes back as a reliable send, in no order with those of
   * other jobs. The job ends when this worker is deleted, so a handler that starts one and deletes
   * the worker fails, unless the type has {@link JobType#withKeepOnDelete}.
   *
   * @param input has less than 1 MiB
   * @return the job's {@linkplain JobContext#key key}
   * @throws IllegalArgumentException if this node has not registered the type, this worker does not
   *     take its messages, or the input cannot be stored
   */
  default <I> String startJob(JobType<I, ?> type, I input) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sets a durable timer, which replaces any other with this key. It is stored with the state, and
   * wakes the worker. The worker handles {@code message} exactly once, at {@code time} or as soon
   * after it as it can run.
   *
   * <p>The time is rounded up to milliseconds and follows the clock of the worker's node. A
   * passivated worker is woken about three seconds early. After an outage, overdue timers fire
   * oldest first. Timers end when their worker is deleted. {@link Worker#onStart} sets a timer
   * again that has fired, unless it checks the state.
   *
   * @param key at most 255 characters
   * @param message one of this worker's messages, as for {@link #send}
   */
  default void schedule(String key, Instant time, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Like {@link #schedule(String, Instant, Object)}, after a delay from {@link #now}. In {@link
   * Worker#onStart}, a timer with this key that does not repeat keeps its time.
   */
  default void schedule(String key, Duration delay, Object message) {
    schedule(key, now().plus(delay), message);
  }

  /**
   * Like {@link #schedule(String, Instant, Object)}, at {@code first} and then after each period,
   * until the timer is cancelled. Ticks that were missed are all handled, one after the other;
   * {@link #dueTime} tells a handler how late it is.
   *
   * <p>If it replaces a repeating timer, it leaves out all ticks up to the last one that was
   * handled, whatever the period. To repeat those, {@link #cancel} the timer first. In {@link
   * Worker#onStart}, the same period and phase also keep the ticks that are due, with their
   * retries, so {@code first} can be the next midnight.
   *
   * @param period at least 10 ms
   */
  default void scheduleEvery(String key, Instant first, Duration period, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Like {@link #scheduleEvery(String, Instant, Duration, Object)}, first after one period. A timer
   * with this key and period keeps its times, so {@link Worker#onStart} can set it at each start.
   */
  default void scheduleEvery(String key, Duration period, Object message) {
    scheduleEvery(key, now().plus(period), period, message);
  }

  /**
   * Like {@link #scheduleEvery(String, Instant, Duration, Object)}, with a choice for missed ticks.
   */
  default void scheduleEvery(
      String key, Instant first, Duration period, MissedTicks missed, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /** Like {@link #scheduleEvery(String, Duration, Object)}, with a choice for missed ticks. */
  default void scheduleEvery(String key, Duration period, MissedTicks missed, Object message) {
    scheduleEvery(key, now().plus(period), period, missed, message);
  }

  /**
   * Like {@link #schedule(String, Instant, Object)}, at each future time that matches a cron
   * expression, until the timer is cancelled. A timer with this key, expression and zone keeps its
   * ticks, so {@link Worker#onStart} can set it at each start. If it replaces another repeating
   * timer that is overdue, it begins at the due time of that one.
   *
   * <p>Times that daylight saving skips make one tick at the end of the gap. A time that it repeats
   * makes a tick only the first time. If the expression matches all 24 hours, the timer ticks in
   * every hour that really passes.
   *
   * @param expression minute, hour, day of the month, month and day of the week, such as {@code "0
   *     9 1 * *"}. The second may come before them. One of the two days must be {@code *}. Or a
   *     macro: {@code @hourly}, {@code @daily}, {@code @midnight}, {@code @weekly},
   *     {@code @monthly}, {@code @yearly} or {@code @annually}
   * @throws IllegalArgumentException if the expression is malformed, or matches no time
   */
  default void scheduleCron(
      String key, String expression, ZoneId zone, MissedTicks missed, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /** Cancels a durable timer, whose message is then not handled. Returns whether it was set. */
  default boolean cancel(String key) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /** The time by the clock of durable timers: that of this node, or of a test cluster. */
  default Instant now() {
    return Instant.now();
  }

  /** In the handler of a durable timer, the time for which it was set. Otherwise empty. */
  default Optional<Instant> dueTime() {
    return Optional.empty();
  }

  /**
   * The id of the message whose handler runs, in the form of a UUID. It is the same each time that
   * this message is handled, so it can be an idempotency key for SQL and HTTP requests. Present for
   * exactly-once calls, reliable sends and durable timers.
   */
  default Optional<String> messageId() {
    return Optional.empty();
  }

  /**
   * An object that a module of this node provides, such as a {@code DataSource}. With the Spring
   * Boot starter, also any bean.
   *
   * @throws IllegalArgumentException if no module provides the type
   */
  <T> T provided(Class<T> type);
}
