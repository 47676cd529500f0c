package io.roster.net.internal.topic;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClientMessage.Result.Published;
import io.roster.worker.TopicSubscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
  private final MessageTypes types;
  private final Class<T> type;
  private final Consumer<? super T> callback;

  /** Held from the last check of {@link #isClosed} until the callback has returned. */
  private final ReentrantLock calling = new ReentrantLock();

  private volatile boolean isClosed;

  // Guarded by this.
  private final Queue<Waiting> queue = new ArrayDeque<>(0);
  private long bytes;
  private boolean hasThread;

  private interface Source {
    Object get() throws CodecException;
  }

  private record Waiting(Source message, int bytes, Charge charge) {}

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
    Charge charge =
        queue.size() >= MESSAGES_MAX || bytes >= BYTES_MAX ? null : backlog.offer(weight);
    if (charge == null) {
      return false;
    }
    queue.add(new Waiting(message, size, charge));
    bytes += size;
    if (!hasThread) {
      THREADS.newThread(() -> listeners.system.guarded("subscriber", this::drain)).start();
      hasThread = true;
    }
    return true;
  }

  private void drain() {
    for (Waiting next = poll(); next != null; next = poll()) {
      try {
        call(next.message.get());
      } catch (CodecException e) {
        listeners.warn(topic, "skipped a publication that cannot be decoded", e);
      } catch (Throwable e) {
        listeners.warn(topic, "a callback threw an exception", e);
      }
      next.charge.release();
      var unused = Thread.interrupted(); // must not reach the next callback
    }
  }

  private synchronized @Nullable Waiting poll() {
    if (isClosed || listeners.isClosed()) {
      queue.clear();
      backlog.close();
    }
    Waiting next = queue.poll();
    hasThread = next != null;
    bytes = next == null ? 0 : bytes - next.bytes;
    return next;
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
    isClosed = true;
    listeners.remove(topic, this);
    synchronized (this) {
      queue.clear();
      backlog.close();
    }
    if (Uninterruptibles.tryLockUninterruptibly(calling, CLOSE_WAIT)) {
      calling.unlock();
    }
  }
}
