package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import io.roster.node.AdminRequests;
import io.roster.node.LogLines;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.internal.NodeStopper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes without a database, while Hazelcast cannot copy the partitions of the first one. */
@Timeout(180)
@Tag("slow")
class MissingCopiesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String WAITING = "arbiter: waiting for its copies of the states";

  private final List<RosterNode> nodes = new ArrayList<>();
  private final AtomicBoolean isBlocked = new AtomicBoolean();

  @AfterEach
  void stop() {
    isBlocked.set(false);
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void only_the_new_node_is_not_ready_until_it_has_its_copies() throws Exception {
    var first = startFirst();
    isBlocked.set(true);

    var second = launch("copies-b");

    await().atMost(TIMEOUT).until(() -> failing(second).equals(WAITING));
    assertThat(doctor(first)).containsPattern("all copies +WRONG");
    assertThat(failing(second)).isEqualTo(WAITING);
    assertThat(failing(first)).isEmpty();
    assertThat(copies(first)).isEqualTo(1);

    isBlocked.set(false);

    assertThat(second.awaitReady(TIMEOUT)).isTrue();
    await().atMost(TIMEOUT).until(() -> doctor(first).matches("(?s).*all copies +ok.*"));
    await().atMost(TIMEOUT).until(() -> copies(first) == 2 && copies(second) == 2);
    first.leave();
    assertThat(first.leaveFailure()).isEmpty();
    await().atMost(TIMEOUT).until(() -> copies(second) == 1);
  }

  @Test
  void a_leaving_node_reports_the_copies_that_it_could_not_hand_over() throws Exception {
    var first = startFirst();
    assertThat(launch("copies-b").awaitReady(TIMEOUT)).isTrue();
    isBlocked.set(true);

    try (var log = new LogLines(NodeStopper.class)) {
      first.leave();

      assertThat(first.leaveFailure().orElseThrow())
          .matches("gave up .* copies of \\d+ partitions: no partition has moved for \\d+ s");
      assertThat(log.all())
          .containsExactly("ERROR " + first.id() + ": " + first.leaveFailure().orElseThrow());
    }
    await().atMost(TIMEOUT).until(() -> !hasMember(first));
  }

  private RosterNode startFirst() throws NodeStartException, InterruptedException {
    var first = launch("copies-a");
    assertThat(first.awaitReady(TIMEOUT)).isTrue();
    var member = (HazelcastInstanceProxy) HazelcastMembers.memberOf(first.id().toString());
    var partitions = (InternalPartitionServiceImpl) member.getOriginal().node.getPartitionService();
    partitions.firstArrangement();
    partitions.setMigrationInterceptor(
        new MigrationInterceptor() {
          @Override
          public void onMigrationStart(MigrationParticipant by, MigrationInfo migration) {
            if (by == MigrationParticipant.SOURCE && isBlocked.get()) {
              throw new IllegalStateException("blocked by the test");
            }
          }
        });
    return first;
  }

  private RosterNode launch(String name) throws NodeStartException {
    var seeds = nodes.stream().map(RosterNode::gossipAddress).toArray(InetSocketAddress[]::new);
    var node = RosterNode.loopback(name, seeds).start();
    nodes.add(node);
    return node;
  }

  private static boolean hasMember(RosterNode node) {
    return HazelcastMembers.all().stream()
        .anyMatch(member -> member.getName().contains(node.id().toString()));
  }

  private static double copies(RosterNode node) throws IOException {
    try (var text = new Scanner(AdminRequests.get(node, "/metrics"))) {
      var sample = text.findAll("\nroster_memory_store_copies\\S* (\\S+)").findFirst();
      return Double.parseDouble(sample.orElseThrow().group(1));
    }
  }

  private static String failing(RosterNode node) {
    return node.view().readiness().failing();
  }

  private static String doctor(RosterNode node) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    var _ = Main.run(out, out, "doctor", "--admin=" + HostPort.of(node.adminAddress()));
    return text.toString();
  }
}
