package io.roster.net.internal.call;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Destination;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages for each recipient in order, although their lookups complete in any order.
 * Thread-safe and non-blocking. The owner limits the number of messages.
 *
 * <p>A process that exits returns the calls that it has not run, and they are sent again. So a
 * message for a new process also waits for the calls that were sent to the previous one. A call
 * that is returned after that wait is not sent again.
 *
 * @param <K> the recipient, such as a name
 */
public final class SendOrder<K> {

  /** Limits the wait for the previous process, which may defer a reply on purpose. */
  private static final long HOLD_MAX_MILLIS = 1_000;

  /** Lets the executor run its other tasks. */
  private static final int SENDS_PER_TASK = 64;

  private final Executor executor;
  private final Object lock = new Object();

  // Guarded by the lock, as are all queues and tickets. Only isEmpty reads without it.
  private final Map<K, Queue> queues = new ConcurrentHashMap<>();
  private long issued;

  /** {@code executor} sends the messages that had to wait. */
  public SendOrder(Executor executor) {
    this.executor = executor;
  }

  /** Adds a message to the end of the queue. The caller must close the ticket. */
  public Ticket add(K recipient) {
    synchronized (lock) {
      var ticket = new Ticket(recipient, issued++);
      var unused = ticket.requeue();
      return ticket;
    }
  }

  /** The position of one message. */
  public final class Ticket {
    private final K recipient;
    private final long number;
    private @Nullable Destination to;
    private @Nullable Runnable send;
    private boolean isClosed;
    private boolean isOvertaken;

    private Ticket(K recipient, long number) {
      this.recipient = recipient;
      this.number = number;
    }

    /**
     * Runs {@code send} after all earlier messages are sent. It must not block.
     *
     * @param mayRunHere whether the calling thread runs it, if it does not have to wait
     */
    public void send(Destination to, Runnable send, boolean mayRunHere) {
      Queue queue;
      synchronized (lock) {
        if (isClosed) {
          return;
        }
        this.to = to;
        this.send = send;
        queue = requireNonNull(queues.get(recipient));
        if (queue.isSending || !equals(queue.next())) {
          return;
        }
        queue.isSending = true;
      }
      if (mayRunHere) {
        queue.sendSome(1);
      } else {
        queue.sendLater();
      }
    }

    /**
     * Returns a message that has not run to its position. Call {@link #send} again, unless the
     * result is false: later messages have stopped waiting for it, or the ticket is closed.
     */
    public boolean requeue() {
      synchronized (lock) {
        if (isClosed || isOvertaken) {
          return false;
        }
        send = null;
        Queue queue = queues.computeIfAbsent(recipient, Queue::new);
        queue.unanswered.remove(this);
        queue.unsent.put(number, this);
        return true;
      }
    }

    /** As {@link #requeue}, but fails if a later message has left, to whichever process. */
    public boolean requeueIfLast() {
      synchronized (lock) {
        Queue queue = queues.get(recipient);
        return queue != null && queue.lastSent == number && requeue();
      }
    }

    /** The message has a result, and will not be sent again. */
    public void close() {
      Queue queue;
      synchronized (lock) {
        isClosed = true;
        queue = queues.get(recipient);
        if (queue == null) {
          return;
        }
        queue.unsent.remove(number);
        queue.unanswered.remove(this);
      }
      queue.resume();
    }
  }

  private final class Queue {
    private final K recipient;
    private final NavigableMap<Long, Ticket> unsent = new TreeMap<>();
    private final Set<Ticket> unanswered = new HashSet<>();

    /** The process that got the unanswered messages. */
    private @Nullable Destination current;

    /** Identifies the running wait for the previous process. */
    private @Nullable Object hold;

    private long lastSent = -1;
    private boolean isSending;

    Queue(K recipient) {
      this.recipient = recipient;
    }

    /** The first message, if it can be sent now. */
    private @Nullable Ticket next() {
      Ticket first = unsent.isEmpty() ? null : unsent.firstEntry().getValue();
      if (first == null || first.send == null) {
        return null;
      }
      if (unanswered.isEmpty() || requireNonNull(first.to).equals(current)) {
        return first;
      }
      if (hold == null) {
        var started = new Object();
        hold = started;
        CompletableFuture.delayedExecutor(HOLD_MAX_MILLIS, TimeUnit.MILLISECONDS, executor)
            .execute(() -> endHold(started));
      }
      return null;
    }

    private void endHold(Object ended) {
      synchronized (lock) {
        if (ended.equals(hold)) {
          hold = null;
          unanswered.forEach(ticket -> ticket.isOvertaken = true);
          unanswered.clear();
        }
      }
      resume();
    }

    private void resume() {
      synchronized (lock) {
        if (isSending) {
          return;
        }
        if (next() == null) {
          if (unsent.isEmpty() && unanswered.isEmpty()) {
            queues.remove(recipient, this);
          }
          return;
        }
        isSending = true;
      }
      sendLater();
    }

    private void sendLater() {
      executor.execute(() -> sendSome(SENDS_PER_TASK));
    }

    private void sendSome(int count) {
      try {
        for (int i = 0; i < count; i++) {
          Runnable send = take();
          if (send == null) {
            break;
          }
          send.run();
        }
      } finally {
        synchronized (lock) {
          isSending = false;
        }
        resume();
      }
    }

    private @Nullable Runnable take() {
      synchronized (lock) {
        Ticket ticket = next();
        if (ticket == null) {
          return null;
        }
        unsent.remove(ticket.number);
        unanswered.add(ticket);
        current = ticket.to;
        lastSent = Math.max(lastSent, ticket.number);
        hold = null;
        return ticket.send;
      }
    }
  }
}
