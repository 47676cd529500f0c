package io.roster.bench.scale;

import io.roster.bench.Harness;
import io.roster.bench.load.Polling;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.node.RosterNode;
import io.roster.node.config.Preset;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Real nodes in this JVM: idle, with due timers, and after crashes. */
final class ManyNodes {

  private static final int IDS = 500;
  private static final Duration TIMER_DELAY = Duration.ofSeconds(8);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The server reports its statistics once a second. */
  private static final Duration STATISTICS_DELAY = Duration.ofMillis(2_500);

  private static final String DUE_ROWS_READ =
      "SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = 'roster_workers_due'";

  sealed interface Message {}

  record Touch(boolean setsTimer, ReplyTo<Boolean> reply) implements Message {}

  record Ring(long dueMillis) implements Message {}

  record Sleeper(WorkerContext worker, Map<String, Long> lateMillis)
      implements Worker<Long, Message> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Message message, Long count) {
      switch (message) {
        case Touch(boolean setsTimer, var reply) -> {
          if (setsTimer) {
            worker.schedule(
                "ring", TIMER_DELAY, new Ring(worker.now().plus(TIMER_DELAY).toEpochMilli()));
          }
          reply.reply(true);
        }
        case Ring(long dueMillis) ->
            lateMillis.put(worker.id(), worker.now().toEpochMilli() - dueMillis);
      }
      return Next.proceed(count + 1);
    }
  }

  private final Map<String, Long> lateMillis = new ConcurrentHashMap<>();
  private final WorkerType<Long, Message, String> type =
      WorkerType.perId("sleeper", Sleeper.class, worker -> new Sleeper(worker, lateMillis))
          .withIdleTimeout(Duration.ofMillis(500));
  private final List<RosterNode> nodes = new ArrayList<>();
  private final DatabaseMeter meter;
  private final String cluster;

  private ManyNodes(DatabaseMeter meter, int size) {
    this.meter = meter;
    cluster = size + " nodes";
  }

  static void measure(DatabaseMeter meter, int size) throws Exception {
    var run = new ManyNodes(meter, size);
    try {
      run.start(size);
      meter.watchIdle(run.cluster, size, () -> {});
      run.warmUp();
      run.measureTimers();
      run.measureFailover("failover: one node", 1);
      run.measureFailover("failover: a third", size / 3);
    } finally {
      run.crash(run.nodes.size()).close();
    }
  }

  private void start(int size) throws Exception {
    long begun = System.nanoTime();
    while (nodes.size() < size) {
      var options = meter.options(cluster, nodes.size()).withPreset(Preset.LAN);
      nodes.add(RosterNode.builder(options).module(type).withoutShutdownHook().start());
    }
    var _ =
        Polling.await(
            "all nodes to be ready",
            () ->
                nodes.stream()
                    .allMatch(
                        it ->
                            it.view().readiness().ready()
                                && it.transport().peers().size() == size - 1));
    meter.report(cluster, "start, one by one", Harness.secondsSince(begun), "s");
  }

  /** Hundreds of calls at once to cold code would take the processors from gossip. */
  private void warmUp() throws Exception {
    for (int id : IntStream.range(0, IDS).toArray()) {
      var _ = Polling.await("a reply of id " + id, () -> touch(id, false));
    }
  }

  private void measureTimers() throws Exception {
    long before = Long.parseLong(meter.server().sql(DUE_ROWS_READ));
    touchAll(true);
    var _ = Polling.await("all timers to fire", () -> lateMillis.size() == IDS);
    Thread.sleep(STATISTICS_DELAY);
    double rows = Long.parseLong(meter.server().sql(DUE_ROWS_READ)) - before;
    meter.report(cluster, "timer: reads of its index entry", rows / IDS, "");
    meter.report(cluster, "timer: longest delay", Collections.max(lateMillis.values()), "ms");
  }

  /** From the start of the crashes until all ids have stored a change. */
  private void measureFailover(String title, int count) throws Exception {
    long begun = System.nanoTime();
    int rest = nodes.size() - count;
    try (var _ = crash(count)) {
      var _ =
          Polling.await(
              "the links to close", () -> nodes.getLast().transport().peers().size() < rest);
      touchAll(false);
      meter.report(cluster, title, Harness.secondsSince(begun), "s");
    }
  }

  /** Crashes the oldest nodes at once. Closing the result waits for their threads. */
  private ExecutorService crash(int count) {
    var threads = Executors.newCachedThreadPool();
    boolean hasSurvivors = count < nodes.size();
    for (int i = 0; i < count; i++) {
      RosterNode node = nodes.removeFirst();
      threads.execute(
          () -> {
            if (hasSurvivors) {
              disconnect(node);
            }
            node.crash();
          });
    }
    return threads;
  }

  /** Otherwise its ports stay open for the seconds that its Hazelcast member takes to stop. */
  private static void disconnect(RosterNode node) {
    ((NettyTransport) node.transport()).close();
    ((GossipMembership) node.membership()).close();
  }

  private void touchAll(boolean setsTimers) throws Exception {
    Harness.runThreads(
        IDS, id -> Polling.await("a reply of id " + id, () -> touch(id, setsTimers)));
  }

  private boolean touch(int id, boolean setsTimer) {
    return nodes
            .getLast()
            .worker(type, Integer.toString(id))
            .<Boolean>call(reply -> new Touch(setsTimer, reply), TIMEOUT)
        instanceof CallResult.Replied;
  }
}
