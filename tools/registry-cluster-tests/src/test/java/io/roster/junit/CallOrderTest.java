package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallOrderTest {

  private static final Map<String, String> NONE = Map.of();

  /**
   * {@code awaited} tells whether it has succeeded. Only some calls can be made without waiting.
   */
  private record Call(
      String text, Predicate<ProcessName> awaited, Optional<Consumer<ProcessName>> async) {}

  private static boolean ok(Registration result) {
    return result instanceof Registration.Registered;
  }

  private static List<Call> callsFor(GlobalNames names, Pid pid, Pid other) {
    Map<String, String> metadata = Map.of("for", pid.toString());
    return List.of(
        new Call(
            "register " + pid,
            it -> ok(names.register(it, pid)),
            Optional.of(it -> ignore(names.registerAsync(it, pid, NONE)))),
        new Call(
            "unregister " + pid,
            it -> names.unregister(it, pid),
            Optional.of(it -> names.unregisterAsync(it, pid))),
        new Call(
            "transfer to " + pid,
            it -> ok(names.transfer(it, other, pid)),
            Optional.of(it -> ignore(names.transferAsync(it, other, pid)))),
        new Call(
            "reRegister " + pid, it -> ok(names.reRegister(it, pid, metadata)), Optional.empty()),
        new Call(
            "update " + pid, it -> ok(names.updateMetadata(it, pid, metadata)), Optional.empty()));
  }

  private static void ignore(CompletableFuture<Registration> result) {
    var _ = result;
  }

  private static Pid spawn(TestCluster cluster, String node) {
    return cluster.node(node).system().spawn(ProcessContext::receive);
  }

  @ModeTest
  void each_pair_of_calls_has_the_same_effect_whether_or_not_the_first_is_awaited(Mode mode) {
    try (var cluster = mode.start(3)) {
      GlobalNames names = cluster.node("a").names();
      var pairs = new ArrayList<String>();
      for (String nodes : List.of("aa", "ab", "ba", "bc")) {
        Pid one = spawn(cluster, nodes.substring(0, 1));
        Pid two = spawn(cluster, nodes.substring(1));
        List<Call> calls =
            Stream.concat(callsFor(names, one, two).stream(), callsFor(names, two, one).stream())
                .toList();
        for (Optional<Pid> owner : List.of(Optional.<Pid>empty(), Optional.of(one))) {
          for (Call first : calls.stream().filter(it -> it.async.isPresent()).toList()) {
            for (Call second : calls) {
              var awaited = new ProcessName("awaited/" + pairs.size());
              var async = new ProcessName("async/" + pairs.size());
              pairs.add("owner %s, %s, %s".formatted(owner, first.text, second.text));
              owner.ifPresent(it -> names.registerAll(Map.of(awaited, it, async, it)));

              first.async.orElseThrow().accept(async);
              boolean succeeds = second.awaited.test(async);

              var _ = first.awaited.test(awaited);
              assertThat(succeeds).as(pairs.getLast()).isEqualTo(second.awaited.test(awaited));
            }
          }
        }
      }
      cluster.settle();

      for (int i = 0; i < pairs.size(); i++) {
        assertThat(stateOf(names, "async/" + i))
            .as(pairs.get(i))
            .isEqualTo(stateOf(names, "awaited/" + i));
      }
    }
  }

  private static Optional<String> stateOf(GlobalNames names, String name) {
    return names.claim(name).map(it -> it.owner() + " " + it.metadata());
  }

  /** Leaves the name with the last process, and returns the last result. */
  private static CompletableFuture<Registration> passAround(
      GlobalNames names, ProcessName name, List<Pid> pids) {
    ignore(names.registerAsync(name, pids.get(0), NONE));
    names.unregisterAsync(name, pids.get(0));
    ignore(names.registerAsync(name, pids.get(1), NONE));
    ignore(names.transferAsync(name, pids.get(1), pids.get(0)));
    return names.transferAsync(name, pids.get(0), pids.get(2));
  }

  private static List<Pid> oneOnEachNode(TestCluster cluster) {
    return Stream.of("a", "b", "c").map(it -> spawn(cluster, it)).toList();
  }

  @Test
  void calls_keep_their_order_at_each_stage_of_the_move_to_the_log() {
    Stream<NodeOptions> voters =
        Stream.of("a", "b", "c").map(it -> Mode.options(it).withQuorum("a", "b", "c"));
    try (var cluster =
        TestCluster.start(Stream.concat(voters, Stream.of(Mode.options("old"))).toList())) {
      List<Pid> pids = oneOnEachNode(cluster);
      GlobalNames names = cluster.node("a").names();
      var results = new CopyOnWriteArrayList<CompletableFuture<Registration>>();
      var isOnLog = new CompletableFuture<Boolean>();
      Handover.of(cluster.node("a").system())
          .onStage(
              stage -> {
                results.add(passAround(names, new ProcessName(stage.name()), pids));
                if (stage == HandoverStage.ON_LOG) {
                  isOnLog.complete(true);
                }
              });

      cluster.leave("old");
      isOnLog.join();

      assertThat(results)
          .hasSizeGreaterThan(2)
          .map(CompletableFuture::join)
          .allMatch(CallOrderTest::ok);
      assertThat(names.names().values()).hasSameSizeAs(results).containsOnly(pids.get(2));
    }
  }

  @Test
  void registrations_beyond_the_limit_of_waiting_calls_are_refused() {
    try (var cluster = Mode.DEFAULT.start(1)) {
      GlobalNames names = cluster.node().names();
      var name = new ProcessName("n");
      Pid pid = spawn(cluster, "a");
      Pid exited = cluster.node().system().spawn(_ -> {});
      var _ = cluster.node().system().awaitExit(exited, ClusterLoop.TIMEOUT);
      var resume = new CountDownLatch(1);
      cluster.find("a").inbox.execute(() -> Uninterruptibles.awaitUninterruptibly(resume));

      ignore(names.registerAsync(name, pid, NONE));
      var waiting =
          IntStream.range(0, 200_000)
              .mapToObj(_ -> names.registerAsync(name, exited, NONE))
              .toList();
      Registration beyond = names.registerAsync(name, exited, NONE).getNow(null);
      boolean hasOvertaken = waiting.getLast().isDone();
      resume.countDown();

      assertThat(hasOvertaken).isFalse();
      assertThat(beyond)
          .isEqualTo(new Registration.Refused(name, "too many pending registrations"));
      assertThat(waiting.getLast()).succeedsWithin(ClusterLoop.TIMEOUT);
    }
  }
}
