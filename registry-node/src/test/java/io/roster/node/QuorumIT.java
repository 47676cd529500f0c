package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ExitWatch;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.quorum.internal.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The quorum over real sockets. */
@Timeout(240)
class QuorumIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<RosterNode> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void names_need_a_majority_of_the_voters_and_other_nodes_do_not_count() throws Exception {
    var a = start("a", "a", "b", "c");
    var withoutQuorum = start("c");
    assertThat(a.names().register("n", spawn(a))).isInstanceOf(Registration.Refused.class);

    var b = start("b", "a", "b", "c");
    assertThat(a.quorum().await(TIMEOUT)).isTrue();
    ExitWatch exit =
        await().atMost(TIMEOUT).until(() -> startOwner(a), Optional::isPresent).orElseThrow();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> Tenure.of(a.system()).status().disagreeing().contains(withoutQuorum.id().name()));

    b.crash();

    assertThat(exit.await(TIMEOUT)).containsInstanceOf(ExitReason.QuorumLost.class);
    await().atMost(TIMEOUT).until(() -> !a.quorum().isHeld());
    assertThat(withoutQuorum.quorum().isHeld()).isTrue();
  }

  private static Optional<ExitWatch> startOwner(RosterNode node) {
    Pid owner = spawn(node);
    return Optional.of(node.system().watchExit(owner))
        .filter(_ -> node.names().reRegister("n", owner) instanceof Registration.Registered);
  }

  private static Pid spawn(RosterNode node) {
    return node.system().spawn(self -> self.receive(Void.class));
  }

  private RosterNode start(String name, String... voters) throws NodeStartException {
    var seeds = nodes.stream().map(node -> HostPort.of(node.gossipAddress())).toList();
    var options = NodeOptions.loopback(name).withSeeds(seeds).withQuorum(voters);
    var node = RosterNode.builder(TemporaryDisk.ifVoter(options)).start();
    nodes.add(node);
    return node;
  }
}
