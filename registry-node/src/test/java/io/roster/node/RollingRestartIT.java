package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts nodes under callers that never retry. The workers drill checks the time limit. */
@Timeout(300)
@Tag("slow")
class RollingRestartIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int COUNTERS = 3;

  record Increment(ReplyTo<Long> replyTo) {}

  record Counter(Runnable beforeReply) implements Worker<Long, Increment> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Increment increment, Long count) {
      beforeReply.run();
      increment.replyTo().reply(count + 1);
      return Next.proceed(count + 1);
    }
  }

  private final List<RosterNode> nodes = new CopyOnWriteArrayList<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile Runnable beforeReply = () -> {};
  private volatile boolean isDone;
  private final WorkerType<Long, Increment, String> type =
      WorkerType.perId("counter", Counter.class, _ -> new Counter(beforeReply));

  @AfterEach
  void stop() {
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void no_call_fails_and_no_write_is_lost_while_every_node_restarts() throws Exception {
    // Calls from inside the cluster need a node that stays.
    var caller = start(NodeOptions.loopback("caller").withStore("memory").withWeight(0));
    var restarted = new ArrayList<RosterNode>();
    for (var name : List.of("a", "b")) {
      restarted.add(start(NodeOptions.loopback(name).withStore("memory")));
    }
    try (var client = connect(restarted.getFirst());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < COUNTERS; i++) {
        var outside = client.worker(type, "outside-" + i);
        var inside = caller.worker(type, "inside-" + i);
        threads.execute(() -> callUntilDone(_ -> outside, true));
        threads.execute(() -> callUntilDone(_ -> inside, true));
      }
      threads.execute(() -> callUntilDone(n -> client.worker(type, "new-outside-" + n), false));
      threads.execute(() -> callUntilDone(n -> caller.worker(type, "new-inside-" + n), false));
      try {
        for (var node : restarted) {
          awaitCalls();
          node.leave();
          nodes.remove(node);
          start(NodeOptions.loopback(node.id().name().value()).withStore("memory"));
        }
        awaitCalls();
      } finally {
        isDone = true;
      }
    }

    System.err.printf("%s calls, the longest took %d ms%n", calls, longestNanos.get() / 1_000_000);
    assertThat(wrong).isEmpty();
  }

  @ParameterizedTest(name = "voters: {0}")
  @ValueSource(booleans = {false, true})
  void no_call_fails_while_both_secrets_are_rotated(boolean hasVoters, @TempDir Path data)
      throws Exception {
    var old = ClusterSecurity.of(new Secret("old")).withClientSecret(new Secret("old client"));
    var fresh = ClusterSecurity.of(new Secret("new")).withClientSecret(new Secret("new client"));
    var options = new ArrayList<NodeOptions>();
    for (String name : List.of("a", "b", "c")) {
      var node =
          NodeOptions.loopback(name).withStore("memory").withDataDirectory(data.resolve(name));
      options.add(hasVoters ? node.withQuorum("a", "b", "c") : node);
      launch(options.getLast().withSecurity(old));
    }
    awaitAllReady();

    restartAll(
        options,
        "old client",
        old.withSecondSecret(new Secret("new")).withSecondClientSecret(new Secret("new client")));
    restartAll(
        options,
        "old client",
        fresh.withSecondSecret(new Secret("old")).withSecondClientSecret(new Secret("old client")));
    restartAll(options, "new client", fresh);

    assertThat(wrong).isEmpty();
    assertThatThrownBy(() -> connect("old client")).hasMessageContaining("proof of another");
    assertThatThrownBy(
            () -> launch(NodeOptions.loopback("x").withStore("memory").withSecurity(old)))
        .hasMessageContaining("a refusal");
  }

  /** One counter runs through all rounds, so a lost state shows too. */
  private void restartAll(List<NodeOptions> all, String clientSecret, ClusterSecurity security)
      throws Exception {
    isDone = false;
    try (var client = connect(clientSecret);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var counter = client.worker(type, "through-all-rounds");
      threads.execute(() -> callUntilDone(_ -> counter, true, calls.get() + 1));
      try {
        for (NodeOptions options : all) {
          awaitCalls();
          nodes.removeFirst().leave();
          launch(options.withSecurity(security));
          awaitAllReady();
        }
        awaitCalls();
      } finally {
        isDone = true;
      }
    }
  }

  private void awaitAllReady() {
    for (RosterNode node : nodes) {
      await()
          .atMost(TIMEOUT)
          .until(() -> node.view().readiness().ready() && node.transport().peers().size() == 2);
    }
  }

  private RosterClient connect(String secret) {
    var builder = RosterClient.builder("roster", secret).module(type);
    nodes.forEach(node -> builder.address(node.linkAddress()));
    return builder.connect();
  }

  @Test
  void a_leaving_node_waits_for_the_reply_that_it_forwards_to_a_client() throws Exception {
    var handling = new CompletableFuture<Boolean>();
    var release = new CompletableFuture<Boolean>();
    beforeReply =
        () -> {
          handling.complete(true);
          release.join();
        };
    var entry =
        start(
            NodeOptions.loopback("entry")
                .withStore("memory")
                .withWeight(0)
                .withDrainTimeout(TIMEOUT));
    start(NodeOptions.loopback("owner").withStore("memory"));
    try (var client = connect(entry)) {
      var slow = client.worker(type, "slow");
      var reply =
          CompletableFuture.supplyAsync(
              () -> slow.call(Increment::new, TIMEOUT), Thread::startVirtualThread);
      handling.join();

      var left = CompletableFuture.supplyAsync(entry::leave, Thread::startVirtualThread);
      await().during(Duration.ofSeconds(3)).atMost(TIMEOUT).until(() -> !reply.isDone());
      release.complete(true);

      assertThat(reply).succeedsWithin(TIMEOUT).isEqualTo(new CallResult.Replied<>(1L));
      assertThat(left).succeedsWithin(TIMEOUT.dividedBy(2));
    } finally {
      release.complete(true);
    }
  }

  private void callUntilDone(LongFunction<WorkerRef<Increment>> counter, boolean isSame) {
    callUntilDone(counter, isSame, 1);
  }

  private void callUntilDone(
      LongFunction<WorkerRef<Increment>> counter, boolean isSame, long first) {
    for (long number = first; !isDone; number++) {
      long began = System.nanoTime();
      var result = counter.apply(number).call(Increment::new, TIMEOUT);
      longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
      calls.incrementAndGet();
      if (!result.equals(new CallResult.Replied<>(isSame ? number : 1))) {
        wrong.add("call %d of %s: %s".formatted(number, counter.apply(number), result));
        return;
      }
    }
  }

  private void awaitCalls() {
    long target = calls.get() + 200;
    await().atMost(TIMEOUT).until(() -> calls.get() > target || !wrong.isEmpty());
  }

  private RosterClient connect(RosterNode node) throws Exception {
    return RosterClient.connect(HostPort.of(node.linkAddress()).toString(), type);
  }

  private RosterNode start(NodeOptions options) throws Exception {
    var node = launch(options);
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
    return node;
  }

  private RosterNode launch(NodeOptions options) throws Exception {
    var seeds = nodes.stream().map(node -> HostPort.of(node.gossipAddress())).toList();
    var node = RosterNode.builder(options.withSeeds(seeds)).module(type).start();
    nodes.add(node);
    return node;
  }
}
