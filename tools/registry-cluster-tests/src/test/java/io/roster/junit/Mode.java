package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.worker.RosterModule;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The three settings in which a {@link ModeTest} runs. Each starts clusters of its kind. */
public enum Mode {
  DEFAULT,

  /** The first three nodes are voters from the start. */
  VOTERS,

  /** The same voters, on nodes that have run without the log and then moved their names into it. */
  TURNED_ON;

  /** For a test that expects another result with voters, for the reason in this row. */
  public boolean hasVoters(
      @SuppressWarnings("unused") Difference row) { // only documents the caller
    return this != DEFAULT;
  }

  /** Options for a node whose clients may own any name, and whose registrations outlast a stall. */
  public static NodeOptions options(String name) {
    var options = NodeOptions.loopback(name).withStore("memory").withClientOwns("*");
    return options.withNames(options.names().withRegisterTimeout(TIMEOUT));
  }

  /** Starts nodes named a, b, c and so on. */
  public TestCluster start(int nodes, RosterModule... modules) {
    return start(nodes, "", modules);
  }

  /** For tests of the conflicts between two holders of a lock, which voters never have. */
  static TestCluster startWithLocksOnEverySide(int nodes) {
    var names = TestCluster.optionsOf(nodes, false).stream().map(it -> it.name().value());
    return DEFAULT.start(names.map(it -> options(it).withLocksOnEverySide(true)).toList());
  }

  public TestCluster start(int nodes, String store, RosterModule... modules) {
    var all = TestCluster.optionsOf(nodes, false).stream().map(it -> options(it.name().value()));
    return start(all.toList(), TestStore.of(store), modules);
  }

  public TestCluster start(List<NodeOptions> nodes, RosterModule... modules) {
    return start(nodes, TestStore.of(nodes.getFirst()), modules);
  }

  /** Like {@link #start}, with other voters than the first three nodes. */
  TestCluster startWithVoters(List<String> voters, List<NodeOptions> nodes) {
    return start(voters, nodes, TestStore.of(nodes.getFirst()));
  }

  TestCluster start(List<NodeOptions> nodes, TestStore store, RosterModule... modules) {
    return start(
        nodes.stream().limit(3).map(it -> it.name().value()).toList(), nodes, store, modules);
  }

  private TestCluster start(
      List<String> voters, List<NodeOptions> nodes, TestStore store, RosterModule... modules) {
    Stream<NodeOptions> withVoters =
        nodes.stream().map(it -> it.withQuorum(voters.toArray(String[]::new)));
    return switch (this) {
      case DEFAULT -> TestCluster.start(nodes, store, modules);
      case VOTERS -> TestCluster.start(withVoters.toList(), store, modules);
      case TURNED_ON ->
          finishRollingRestart(
              TestCluster.start(
                  Stream.concat(withVoters, Stream.of(options("old"))).toList(), store, modules));
    };
  }

  /**
   * Starts a node with real ports. With voters it is the only one, and waits seconds for its first
   * grant, so tag those runs {@code slow}.
   */
  RosterNode startFirst(NodeOptions given, RosterModule... modules) throws NodeStartException {
    NodeOptions options = withSomeStore(given);
    NodeOptions voter = TemporaryDisk.ifVoter(options.withQuorum(options.name().value()));
    return switch (this) {
      case DEFAULT -> RosterNode.start(options, modules);
      case VOTERS -> awaitLog(RosterNode.start(voter, modules));
      case TURNED_ON -> {
        NodeOptions before =
            options.storeUrl().map(options("old")::withStore).orElse(options("old"));
        RosterNode node;
        try (var old = RosterNode.start(before)) {
          node = RosterNode.start(seeded(voter, old), modules);
        }
        yield awaitLog(node);
      }
    };
  }

  /** Starts a node that does not vote, beside one that {@link #startFirst} has returned. */
  RosterNode join(RosterNode first, NodeOptions options, RosterModule... modules)
      throws NodeStartException {
    NodeOptions joining = seeded(withSomeStore(options), first);
    return RosterNode.start(
        this == DEFAULT ? joining : joining.withQuorum(first.id().name().value()), modules);
  }

  private static NodeOptions withSomeStore(NodeOptions options) {
    return options.hasStore() ? options : options.withStore("memory");
  }

  private static NodeOptions seeded(NodeOptions options, RosterNode seed) {
    return options.withSeeds(List.of(HostPort.of(seed.gossipAddress())));
  }

  private static RosterNode awaitLog(RosterNode node) {
    var directory = RegistryService.of(node.system()).directory();
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> directory.currentName("any").isEmpty());
    return node;
  }

  /** The last node without the option leaves, so all the others move to the log. */
  private static TestCluster finishRollingRestart(TestCluster cluster) {
    try {
      RosterNode node = cluster.node();
      Pid owner = node.system().spawn(self -> self.receive(Void.class));
      assertThat(node.names().register("imported", owner))
          .isInstanceOf(Registration.Registered.class);

      cluster.leave("old");

      // Only the log answers a consistent lookup.
      assertThat(RegistryService.of(node.system()).directory().currentName("imported")).isPresent();
      assertThat(node.names().unregister("imported", owner)).isTrue();
      node.system().exit(owner, ExitReason.killed());
      cluster.skip(Duration.ofSeconds(2));
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }
}
