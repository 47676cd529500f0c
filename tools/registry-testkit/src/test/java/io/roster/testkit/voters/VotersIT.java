package io.roster.testkit.voters;

import static io.roster.testkit.voters.VoterJvms.NAMES;
import static io.roster.testkit.voters.VoterJvms.TTL;
import static io.roster.testkit.voters.VoterJvms.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.internal.sick.SickFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an in-memory cluster lacks: metrics, a heap for each node, and the search for sick nodes.
 */
@Tag("slow")
@Tag("alone")
@Timeout(900)
class VotersIT {

  @Test
  void metrics_follow_a_lease_to_its_next_host_and_crashed_voters_return(@TempDir Path folder)
      throws Exception {
    try (var voters = new VoterJvms(folder, 256)) {
      voters.start(NAMES);
      RosterClient client = voters.client(NAMES);
      Lease lease = client.lease(TTL);
      assertThat(lease.register("web", Map.of())).isTrue();
      long token = lease.lock("job", Duration.ZERO).orElseThrow();
      var found = eventually().until(() -> client.names("web"), it -> !it.isEmpty());
      String host = found.getFirst().owner().nodeName().value();
      List<String> others = allBut(host);

      voters.node(host).kill();

      eventually()
          .untilAsserted(
              () -> {
                assertThat(voters.metric(others, "roster_leases_hosted{")).isEqualTo(1);
                assertThat(voters.metric(others, "roster_leases_adopted_total{")).isPositive();
              });
      lease.close();
      eventually().until(() -> voters.metric(others, "roster_leases{") == 0);
      eventually().until(() -> voters.metric(others, "roster_leases_hosted{") == 0);

      voters.node(others.getFirst()).kill();
      voters.start(List.of(host, others.getFirst()));

      assertThat(client.lease(TTL).lock("job", Duration.ofMinutes(1)).orElseThrow())
          .isGreaterThan(token);
    }
  }

  @Test
  void full_voters_refuse_more_names_and_keep_theirs_through_a_crash(@TempDir Path folder)
      throws Exception {
    try (var voters = new VoterJvms(folder, 96)) {
      voters.start(NAMES);
      RosterClient client = voters.client(allBut("a"));
      var leases = new ArrayList<Lease>();

      assertThatThrownBy(
              () -> {
                // Their metadata alone would exceed the heap.
                while (leases.size() < 1_000) {
                  leases.add(client.lease(TTL));
                  register100(leases.getLast(), leases.size() + "/");
                }
              })
          .hasMessageContaining("the budget for names is full");
      leases.removeLast().close();
      // A heap of this size holds about 15,600 such names.
      assertThat(leases).hasSizeGreaterThan(145);

      voters.node("a").kill();
      voters.start(List.of("a"));

      RosterClient ofA = voters.client(List.of("a"));
      eventually().ignoreExceptions().until(() -> ofA.names("").size() == 100 * leases.size());
      assertThat(leases).allMatch(Lease::isAlive);
      leases.subList(0, 20).forEach(Lease::close);
      eventually().ignoreExceptions().untilAsserted(() -> register100(leases.getLast(), "more/"));
    }
  }

  private static void register100(Lease lease, String prefix) {
    var metadata = Map.of("text", "x".repeat(1_000));
    var results =
        IntStream.range(0, 100).mapToObj(i -> lease.registerAsync(prefix + i, metadata)).toList();
    assertThat(results).allMatch(CompletableFuture::join);
  }

  /** Each voter has its turn, so it does not matter which one decides for the others. */
  @Test
  void a_slow_voter_is_named_and_set_aside_while_the_others_serve_and_then_returns(
      @TempDir Path folder) throws Exception {
    try (var voters = new VoterJvms(folder, 256)) {
      voters.start(NAMES);
      for (String sick : NAMES) {
        List<String> healthy = allBut(sick);
        Lease lease = voters.client(List.of(healthy.getFirst())).lease(TTL);
        Lease rival = voters.client(List.of(healthy.getLast())).lease(TTL);
        long token = lease.lock(sick, Duration.ZERO).orElseThrow();

        try (var _ = slowDown(voters.node(sick))) {
          for (String judge : healthy) {
            eventually()
                .untilAsserted(
                    () -> {
                      assertThat(
                              voters.metric(List.of(judge), "roster_member_sick{member=\"" + sick))
                          .as("symptoms of %s", sick)
                          .isPositive();
                      assertThat(voters.metric(List.of(judge), "roster_members_aside{"))
                          .as("nodes that are set aside")
                          .isEqualTo(1);
                    });
          }
          assertThat(lease.register(sick, Map.of())).isTrue();
          assertThat(rival.lock(sick, Duration.ZERO)).isEmpty();
          lease.unlock(sick);
          assertThat(rival.lock(sick, Duration.ofMinutes(1)).orElseThrow()).isGreaterThan(token);
        }

        eventually().until(() -> voters.metric(NAMES, "roster_members_aside{") == 0);
        RosterClient returned = voters.client(List.of(sick));
        eventually().ignoreExceptions().until(() -> returned.names(sick).size() == 1);
      }
    }
  }

  /** Lets a node run for a tenth of each second, until the result is closed. */
  private static AutoCloseable slowDown(JvmNode node) {
    var isOver = new AtomicBoolean();
    var fault =
        new FutureTask<>(
            () -> {
              while (!isOver.get()) {
                SickFault.slowForASecond(node);
              }
              return true;
            });
    Thread.startVirtualThread(fault);
    return () -> {
      isOver.set(true);
      fault.get();
    };
  }

  private static List<String> allBut(String name) {
    return NAMES.stream().filter(it -> !it.equals(name)).toList();
  }
}
