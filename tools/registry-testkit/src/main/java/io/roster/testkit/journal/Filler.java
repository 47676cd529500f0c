package io.roster.testkit.journal;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Fills the memory store from one node, checks what it has written, and deletes it. Each method
 * blocks, and retries failed calls for at most {@link #STEP_MAX}. Not thread-safe.
 */
public final class Filler {

  public static final Duration STEP_MAX = Duration.ofMinutes(3);

  static final WorkerType<String, Message, String> TYPE =
      WorkerType.perId("drill.filler", Holder.class, _ -> new Holder())
          .withIdleTimeout(Duration.ofSeconds(1));

  /** Each writer's states are twice as large as those of the previous one. */
  private static final int WRITERS = 8;

  private static final int SMALLEST_BYTES = 2_048;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  sealed interface Message {}

  record Put(String text, ReplyTo<Boolean> replyTo) implements Message {}

  record Get(ReplyTo<String> replyTo) implements Message {}

  static final class Holder implements Worker<String, Message> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(Message message, String held) {
      return switch (message) {
        case Put(String text, ReplyTo<Boolean> replyTo) -> {
          replyTo.reply(true);
          yield Next.proceed(text);
        }
        case Get(ReplyTo<String> replyTo) -> {
          replyTo.reply(held);
          yield Next.proceed(held);
        }
      };
    }
  }

  private final RosterNode node;

  /** The number of acknowledged ids of each writer. */
  private final int[] written = new int[WRITERS];

  private long deadlineNanos;

  Filler(RosterNode node) {
    this.node = node;
  }

  /** Adds ids until the store has refused every writer, and returns their number. */
  int fill() {
    return sumOfWriters(
        writer -> {
          written[writer] = 0;
          while (put(writer, written[writer])) {
            written[writer]++;
          }
          return written[writer];
        });
  }

  /** A refusal counts only if the verdict warns of it. Other failures are retried. */
  private boolean put(int writer, int index) {
    var worker = node.worker(TYPE, id(writer, index));
    while (worker.<Boolean>call(replyTo -> new Put(text(writer, index), replyTo), CALL_TIMEOUT)
        instanceof CallResult.Failed<Boolean>(CallFailure failure)) {
      if (failure instanceof CallFailure.NotSent && warnsOfFullStore()) {
        return false;
      }
      pause("cannot write " + worker.name() + ": " + failure);
    }
    return true;
  }

  /** Reads every acknowledged id, and returns the number of those with a wrong state. */
  int countLost() {
    return sumOfWriters(
        writer ->
            (int)
                IntStream.range(0, written[writer])
                    .filter(index -> !get(writer, index).equals(text(writer, index)))
                    .count());
  }

  private String get(int writer, int index) {
    var worker = node.worker(TYPE, id(writer, index));
    while (true) {
      switch (worker.<String>call(Get::new, CALL_TIMEOUT)) {
        case CallResult.Replied<String>(String text) -> {
          return text;
        }
        case CallResult.Failed<String>(CallFailure failure) ->
            pause("cannot read " + worker.name() + ": " + failure);
      }
    }
  }

  /** Deletes the ids, waits until the warning has ended, and returns their number. */
  int delete() {
    int deleted =
        sumOfWriters(
            writer -> {
              // An earlier attempt to write the refused id may have run.
              IntStream.rangeClosed(0, written[writer])
                  .forEach(index -> node.fleet().stop(TYPE.nameOf(id(writer, index))));
              return written[writer];
            });
    while (warnsOfFullStore()) {
      pause("the store is still full after the deletion");
    }
    return deleted;
  }

  private boolean warnsOfFullStore() {
    return node.view().verdict().line().contains("the memory store is ");
  }

  private int sumOfWriters(IntUnaryOperator task) {
    deadlineNanos = System.nanoTime() + STEP_MAX.toNanos();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results =
          IntStream.range(0, WRITERS)
              .mapToObj(it -> CompletableFuture.supplyAsync(() -> task.applyAsInt(it), threads))
              .toList();
      return results.stream().mapToInt(CompletableFuture::join).sum();
    }
  }

  private void pause(String problem) {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new IllegalStateException(problem);
    }
    Uninterruptibles.sleepUninterruptibly(RETRY_DELAY);
  }

  private static String id(int writer, int index) {
    return writer + "-" + index;
  }

  private static String text(int writer, int index) {
    return id(writer, index) + "x".repeat(SMALLEST_BYTES << writer);
  }
}
