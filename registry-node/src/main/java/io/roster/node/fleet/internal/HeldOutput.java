package io.roster.node.fleet.internal;

import io.roster.core.signal.Signal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * What a worker has said while it handled its messages, until the state that belongs to it is
 * stored. Confined to the worker's process, but for {@link #execute}.
 */
final class HeldOutput implements Executor {

  /**
   * What the process said while it handled one message.
   *
   * @param number of the message, counted since the process began
   * @param sending sends it
   */
  private record Said(long number, Runnable sending) {}

  /**
   * A message whose output has not been sent.
   *
   * @param number counted since the process began
   */
  private record Handled(long number, Signal.Message message) {}

  private final Deque<Handled> handled = new ArrayDeque<>();

  /** Guards the three fields below. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Deque<Said> said = new ArrayDeque<>();

  /** The message that was begun last. */
  private long latest;

  /** The last message whose output has been sent. */
  private long released;

  /** What is said from now on belongs to message {@code next}. */
  void begin(long next) {
    lock.lock();
    try {
      latest = next;
    } finally {
      lock.unlock();
    }
  }

  /** Remembers the message that was handled last, should another process have to repeat it. */
  void remember(Signal.Message message) {
    handled.add(new Handled(latest, message));
  }

  /**
   * Holds {@code sending} back while the output of the latest message is held. Any thread that acts
   * in the process's name may call.
   */
  @Override
  public void execute(Runnable sending) {
    lock.lock();
    try {
      if (latest > released) {
        said.add(new Said(latest, sending));
        return;
      }
    } finally {
      lock.unlock();
    }
    sending.run();
  }

  /** Sends what belongs to the first {@code count} messages. */
  void release(long count) {
    for (Runnable next = next(count); next != null; next = next(count)) {
      next.run();
    }
    while (!handled.isEmpty() && handled.peek().number <= count) {
      handled.remove();
    }
  }

  /** What is to be sent next of the output of the first {@code count} messages; null if nothing. */
  private @Nullable Runnable next(long count) {
    lock.lock();
    try {
      Said first = said.peek();
      if (first != null && first.number <= count) {
        said.remove();
        return first.sending;
      }
      released = Math.max(released, count);
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Drops what was not sent; returns the messages that caused it. */
  Deque<Signal.Message> drop() {
    var messages = new ArrayDeque<Signal.Message>();
    handled.forEach(one -> messages.add(one.message));
    handled.clear();
    lock.lock();
    try {
      said.clear();
    } finally {
      lock.unlock();
    }
    return messages;
  }

  /** How many messages wait for their output to be sent. */
  int size() {
    return handled.size();
  }
}
