package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Voters that start from a copied or outdated data directory, over real sockets. */
@Tag("slow")
@Timeout(300)
class VoterIdentityIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<RosterNode> nodes = new ArrayList<>();
  @TempDir Path root;

  @AfterEach
  void stop() {
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void a_copy_is_refused_until_the_voter_has_crashed() throws Exception {
    var b = start(voter("b", "b"));
    var a = start(voter("a", "a").withSeeds(seed(b)));
    var c = start(voter("c", "c").withSeeds(seed(b)));
    Pid owner = register(a, "kept");
    await().atMost(TIMEOUT).until(() -> Files.readString(memory("a")).contains("member"));
    Files.copy(memory("a"), Files.createDirectory(root.resolve("copy")).resolve("gossip-a.txt"));

    // It knows only the remembered addresses. On a stalled machine, gossip has to refuse it.
    assertThatThrownBy(() -> refusalOf(start(voter("a", "copy"))))
        .hasMessageContaining("expected one voter named a")
        .hasMessageContaining("still answers");
    // It knows nobody at its start.
    var lonely = start(voter("a", "empty"));
    Thread.startVirtualThread(
        () -> lonely.nodes().connect(b.gossipAddress(), Duration.ofSeconds(5)));
    assertThatThrownBy(() -> refusalOf(lonely)).hasMessageContaining("still answers");

    assertThat(a.replaced()).isNotDone();
    register(a, "later");
    for (var peer : List.of(b, c)) {
      assertThat(peer.membership().member(a.id().name()).orElseThrow().id()).isEqualTo(a.id());
      assertThat(peer.names().await("kept", TIMEOUT)).contains(owner);
    }

    a.crash();
    register(start(voter("a", "a")), "kept");
  }

  /** The file has an incarnation in the future, as it has when the clock was set back. */
  @Test
  void a_voter_works_with_an_older_file_and_a_clock_that_is_behind() throws Exception {
    Files.createDirectory(root.resolve("a"));
    for (long incarnation :
        new long[] {9_000_000_000_000L, 9_000_000_000_000L, 8_000_000_000_000L}) {
      Files.writeString(memory("a"), "incarnation " + incarnation + "\n");
      var a = start(voter("a", "a").withQuorum("a"));

      Pid owner = register(a, "name");

      assertThat(a.names().await("name", TIMEOUT)).contains(owner);
      assertThat(a.failed()).isNotDone();
      a.crash();
    }
  }

  private static void refusalOf(RosterNode node) throws Exception {
    throw new IOException(node.refused().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  private static Pid register(RosterNode node, String name) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> node.system().spawn(self -> self.receive(Void.class)),
            pid -> node.names().register(name, pid) instanceof Registration.Registered);
  }

  private Path memory(String name) {
    return root.resolve(name).resolve("gossip-" + name + ".txt");
  }

  private static List<HostPort> seed(RosterNode node) {
    return List.of(HostPort.of(node.gossipAddress()));
  }

  private NodeOptions voter(String name, String folder) {
    return NodeOptions.loopback(name)
        .withQuorum("a", "b", "c")
        .withDataDirectory(root.resolve(folder));
  }

  private RosterNode start(NodeOptions options) throws NodeStartException {
    var node = RosterNode.builder(options).start();
    nodes.add(node);
    return node;
  }
}
