package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Stores 60 MB of sends and 60 MB of due timers in one burst, restarts, and counts their messages.
 */
final class BacklogNode {
  private static final int IDS = 600;
  private static final int ITEMS = 2;
  private static final Item ITEM = new Item("x".repeat(100_000));
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  /** So short that the timers rewrite their rows faster than the store takes them. */
  private static final Duration PERIOD = Duration.ofMillis(100);

  private static final WorkerType<Integer, Message, String> SOURCE =
      WorkerType.perId("source", Counter.class, Counter::new);
  private static final WorkerType<Integer, Message, String> SINK =
      WorkerType.perId("sink", Counter.class, Counter::new).withRole("sink");

  private static final RosterModule MESSAGES = it -> it.message("message", Message.class);

  private static volatile boolean hasRestarted;

  sealed interface Message {}

  record Fill(boolean usesTimer, ReplyTo<Boolean> done) implements Message {}

  record Tick(String ballast) implements Message {}

  record Item(String ballast) implements Message {}

  record Count(ReplyTo<Integer> count) implements Message {}

  record Counter(WorkerContext worker) implements Worker<Integer, Message> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Message message, Integer count) {
      switch (message) {
        case Fill(boolean usesTimer, var done) -> {
          if (usesTimer) {
            worker.scheduleEvery("tick", PERIOD, new Tick(ITEM.ballast.repeat(ITEMS)));
          } else {
            send(ITEM);
          }
          done.reply(true);
        }
        case Tick _ -> {
          if (hasRestarted) {
            var _ = worker.cancel("tick");
            send(new Item(""));
          }
        }
        case Item _ -> {
          return Next.proceed(count + 1);
        }
        case Count(var reply) -> reply.reply(count);
      }
      return Next.proceed(count);
    }

    private void send(Item item) {
      IntStream.range(0, ITEMS).forEach(_ -> worker.send(SINK, "all", item));
    }
  }

  private BacklogNode() {}

  public static void main(String[] args) throws Exception {
    NodeOptions options = NodeOptions.loopback("a").withStore(args[0]).withStoreTimeout(TIMEOUT);
    try (var node = RosterNode.start(options, SOURCE, SINK, MESSAGES);
        var callers = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, IDS).forEach(id -> callers.execute(() -> fill(node, id)));
    }
    hasRestarted = true;
    try (var node = RosterNode.start(options.withRoles(List.of("sink")), SOURCE, SINK, MESSAGES)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(node.worker(SINK, "all").call(Count::new, TIMEOUT))
                      .isEqualTo(new CallResult.Replied<>(IDS * ITEMS)));
    }
  }

  /** Repeats the call while it is refused. */
  private static void fill(RosterNode node, int id) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(
            () ->
                node.worker(SOURCE, "id" + id)
                    .<Boolean>call(done -> new Fill(id % 2 == 0, done), TIMEOUT),
            result -> !(result instanceof CallResult.Failed<?>(CallFailure.NotSent _)));
  }
}
