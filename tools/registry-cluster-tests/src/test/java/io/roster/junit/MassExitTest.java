package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;

/** Many names of node a end while its threads stand still, and requests queue up behind them. */
class MassExitTest {

  private static final int OWNERS = 4_000;

  @AutoClose private final TestCluster cluster;
  private final RosterNode a;
  private final List<Pid> owners = new ArrayList<>();

  MassExitTest(Mode mode) {
    cluster = mode.start(3);
    a = cluster.node("a");
  }

  private static ProcessName session(int number) {
    return new ProcessName("sessions/" + number);
  }

  private void registerSessions(int processes, int names) {
    Stream.generate(() -> a.system().spawn(ProcessContext::receive))
        .limit(processes)
        .forEach(owners::add);
    var claims = new LinkedHashMap<ProcessName, Pid>();
    for (int i = 0; i < names; i++) {
      claims.put(session(i), owners.get(i % processes));
    }
    assertThat(a.names().registerAll(claims).values())
        .hasOnlyElementsOfType(Registration.Registered.class);
    awaitSessions(names);
  }

  private void awaitSessions(int count) {
    await()
        .atMost(ClusterLoop.TIMEOUT)
        .until(
            () -> cluster.nodes().stream().allMatch(it -> it.names().count("sessions/") == count));
  }

  private <T> T behindExits(Supplier<T> requests) {
    var resume = new CountDownLatch(1);
    cluster.find("a").inbox.execute(() -> Uninterruptibles.awaitUninterruptibly(resume));
    try {
      owners.forEach(it -> a.system().exit(it, ExitReason.killed()));
      owners.forEach(it -> a.system().awaitExit(it, ClusterLoop.TIMEOUT));
      return requests.get();
    } finally {
      resume.countDown();
    }
  }

  private static CompletableFuture<Registration> register(RosterNode node, ProcessName name) {
    return node.names().registerAsync(name, node.system().spawn(ProcessContext::receive), Map.of());
  }

  @ModeTest(cases = {"4000", "40"})
  void a_request_for_another_name_overtakes_most_releases(int processes) {
    registerSessions(processes, OWNERS);
    List<ProcessName> changed = Collections.synchronizedList(new ArrayList<>());
    var _ = cluster.node("b").names().watchAll(event -> changed.add(event.name()));
    var other = new ProcessName("other");

    assertThat(behindExits(() -> register(a, other)).join())
        .isInstanceOf(Registration.Registered.class);

    await().atMost(ClusterLoop.TIMEOUT).until(() -> changed.size() > OWNERS);
    assertThat(changed.indexOf(other)).isBetween(0, OWNERS / 2);
  }

  @ModeTest
  void a_request_overtakes_most_of_the_releases_that_nobody_waits_for() {
    registerSessions(1, OWNERS);
    List<ProcessName> changed = Collections.synchronizedList(new ArrayList<>());
    var _ = cluster.node("b").names().watchAll(event -> changed.add(event.name()));
    Pid owner = owners.removeFirst();
    var other = new ProcessName("other");

    var results =
        behindExits(
            () -> {
              for (int i = 0; i < OWNERS; i++) {
                a.names().unregisterAsync(session(i), owner);
              }
              return List.of(register(a, other), register(a, session(OWNERS - 1)));
            });

    assertThat(results)
        .map(CompletableFuture::join)
        .hasOnlyElementsOfType(Registration.Registered.class);
    await().atMost(ClusterLoop.TIMEOUT).until(() -> changed.size() >= OWNERS + 2);
    assertThat(changed.indexOf(other)).isBetween(0, OWNERS / 2);
    assertThat(changed.indexOf(session(OWNERS - 1))).isBetween(0, OWNERS / 2);
  }

  @ModeTest
  void the_names_of_a_large_lease_are_gone_after_its_close() {
    var lease = a.lease(Duration.ofMinutes(5), "sessions");
    for (var batch : Iterables.partition(ContiguousSet.closedOpen(0, OWNERS), 500)) {
      batch.stream()
          .map(it -> lease.registerAsync(session(it).value(), Map.of()))
          .toList()
          .forEach(CompletableFuture::join);
    }
    awaitSessions(OWNERS);

    lease.close();

    assertThat(a.names().whereis(session(OWNERS - 1))).isEmpty();
    assertThat(register(a, session(OWNERS - 1)).join()).isInstanceOf(Registration.Registered.class);
    awaitSessions(1);
  }

  /** The last case is a process whose names are too many for one step. */
  @ModeTest(cases = {"4000, 4000", "40, 4000", "1, 12000"})
  void a_request_of_any_node_finds_an_ended_name_free(int processes, int names) {
    registerSessions(processes, names);

    var results =
        behindExits(
            () ->
                List.of(
                    register(a, session(names - 1)),
                    register(cluster.node("b"), session(names - 2)),
                    register(cluster.node("c"), session(names - 3))));

    assertThat(results)
        .map(CompletableFuture::join)
        .hasOnlyElementsOfType(Registration.Registered.class);
    awaitSessions(results.size());
  }
}
