package io.roster.node;

import static org.awaitility.Awaitility.await;

import io.roster.junit.internal.TemporaryDisk;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.worker.RosterModule;
import java.time.Duration;
import java.util.List;

/**
 * The three settings of the registry for a node with real ports, which the in-memory cluster of a
 * {@code ModeTest} lacks. With voters, the node is the only one, and waits seconds for its first
 * grant. So those runs are tagged {@code slow}.
 */
public enum NodeMode {
  DEFAULT,
  VOTERS,
  TURNED_ON;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** The store is memory, unless {@code given} has another. */
  public RosterNode start(NodeOptions given, RosterModule... modules) throws NodeStartException {
    NodeOptions options = withSomeStore(given);
    NodeOptions voter = TemporaryDisk.ifVoter(options.withQuorum(options.name().value()));
    return switch (this) {
      case DEFAULT -> RosterNode.start(options, modules);
      case VOTERS -> awaitLog(RosterNode.start(voter, modules));
      case TURNED_ON -> awaitLog(startBesideNodeThatLeaves(voter, modules));
    };
  }

  /** Starts a node that does not vote, beside one that {@link #start} has returned. */
  public RosterNode join(RosterNode first, NodeOptions options, RosterModule... modules)
      throws NodeStartException {
    NodeOptions joining =
        withSomeStore(options).withSeeds(List.of(HostPort.of(first.gossipAddress())));
    return RosterNode.start(
        this == DEFAULT ? joining : joining.withQuorum(first.id().name().value()), modules);
  }

  private static NodeOptions withSomeStore(NodeOptions options) {
    return options.hasStore() ? options : options.withStore("memory");
  }

  private static RosterNode startBesideNodeThatLeaves(NodeOptions voter, RosterModule... modules)
      throws NodeStartException {
    var options = withSomeStore(NodeOptions.loopback("old").withCluster(voter.cluster()));
    try (var old = RosterNode.start(options.withSecurity(voter.security()), modules)) {
      return RosterNode.start(voter.withSeeds(List.of(HostPort.of(old.gossipAddress()))), modules);
    }
  }

  /** Only the log answers a consistent lookup. */
  private static RosterNode awaitLog(RosterNode node) {
    var directory = RegistryService.of(node.system()).directory();
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> directory.currentName("any").isEmpty());
    return node;
  }
}
