package io.roster.net.internal.topic;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.ListenerQueue;
import io.roster.net.wire.ClientMessage.Result.Published;
import io.roster.worker.TopicSubscription;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * One subscription with a callback. Thread-safe. It has a virtual thread only while messages wait.
 * That thread also decodes them, because decoding runs code of the application.
 */
final class CallbackQueue<T> implements TopicListeners.Listener, TopicSubscription {
  private static final int MESSAGES_MAX = 10_000;
  private static final long BYTES_MAX = 16 << 20;

  /** Limited, because the callback may be waiting for a lock that the closing thread holds. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("roster-subscriber").inheritInheritableThreadLocals(false).factory();

  private final TopicListeners listeners;
  private final String topic;
  private final Backlog backlog;
  private final ListenerQueue queue;
  private final MessageTypes types;
  private final Class<T> type;
  private final Consumer<? super T> callback;

  /** Held from the last check of {@link #isClosed} until the callback has returned. */
  private final ReentrantLock calling = new ReentrantLock();

  private volatile boolean isClosed;

  /** Guarded by this. */
  private long bytes;

  private interface Source {
    Object get() throws CodecException;
  }

  CallbackQueue(
      TopicListeners listeners,
      String topic,
      MessageTypes types,
      Class<T> type,
      Consumer<? super T> callback) {
    this.listeners = listeners;
    this.topic = topic;
    backlog = listeners.budget().open("subscriber", () -> topic);
    this.types = types;
    this.type = type;
    this.callback = callback;
    ThreadFactory threads =
        drain -> THREADS.newThread(() -> listeners.system.guarded("subscriber", drain));
    queue = new ListenerQueue("", "subscriber", threads, Duration.ZERO, Runnable::run);
  }

  @Override
  public void onPublished(Published publication) {
    offer(() -> decode(publication), publication.value().size(), Weight.of(publication.value()));
  }

  private Object decode(Published publication) throws CodecException {
    return types.decode(
        publication.type(), publication.value(), alias -> ReplyTo.of(listeners.system, alias));
  }

  @Override
  public void onLocal(Object message) {
    offer(() -> message, 0, Weight.ofMessage(message, 0));
  }

  private void offer(Source message, int size, Weight weight) {
    if (!add(message, size, weight)) {
      backlog.onRefused();
      listeners.budget().countDropped();
      listeners.warn(topic, "dropped a publication: the queue of a slow callback is full", null);
    }
  }

  private synchronized boolean add(Source message, int size, Weight weight) {
    if (isClosed) {
      return true;
    }
    Charge charge =
        queue.size() >= MESSAGES_MAX || bytes >= BYTES_MAX ? null : backlog.offer(weight);
    if (charge == null) {
      return false;
    }
    queue.add(() -> deliver(message, size, charge));
    bytes += size;
    return true;
  }

  private void deliver(Source message, int size, Charge charge) {
    if (!take(size)) {
      return;
    }
    try {
      call(message.get());
    } catch (CodecException e) {
      listeners.warn(topic, "skipped a publication that cannot be decoded", e);
    } catch (Throwable e) {
      listeners.warn(topic, "a callback threw an exception", e);
    }
    charge.release();
  }

  /** Returns false, and drops all messages, if the subscription or its node is closed. */
  private synchronized boolean take(int size) {
    bytes -= size;
    if (isClosed || listeners.isClosed()) {
      dropAll();
    }
    return !isClosed;
  }

  private synchronized void dropAll() {
    isClosed = true;
    queue.close();
    backlog.close();
  }

  private void call(Object message) {
    calling.lock();
    try {
      if (type.isInstance(message) && !isClosed) {
        callback.accept(type.cast(message));
      }
    } finally {
      calling.unlock();
    }
  }

  @Override
  public void close() {
    dropAll();
    listeners.remove(topic, this);
    if (Uninterruptibles.tryLockUninterruptibly(calling, CLOSE_WAIT)) {
      calling.unlock();
    }
  }
}
