package io.roster.spring;

import static org.awaitility.Awaitility.await;

import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * The three settings of the registry. With voters, the node is the only one, and waits seconds for
 * its first grant. So those runs are tagged {@code slow}.
 */
enum NodeMode {
  DEFAULT,
  VOTERS,
  TURNED_ON;

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  RosterNode start(NodeOptions options) throws NodeStartException {
    return switch (this) {
      case DEFAULT -> RosterNode.start(options);
      case VOTERS -> awaitLog(RosterNode.start(voter(options)));
      case TURNED_ON -> awaitLog(startBesideNodeThatLeaves(voter(options)));
    };
  }

  /** The options of a node that does not vote, beside one that {@link #start} has returned. */
  NodeOptions beside(RosterNode first, NodeOptions options) {
    NodeOptions joining = options.withSeeds(List.of(HostPort.of(first.gossipAddress())));
    return this == DEFAULT ? joining : joining.withQuorum(first.id().name().value());
  }

  private static NodeOptions voter(NodeOptions options) {
    Path folder = Path.of("target", "voters", UUID.randomUUID().toString());
    return options
        .withQuorum(options.name().value())
        .withDataDirectory(options.dataDirectory().orElse(folder));
  }

  private static RosterNode startBesideNodeThatLeaves(NodeOptions voter) throws NodeStartException {
    try (var old = RosterNode.start(NodeOptions.loopback("old"))) {
      return RosterNode.start(voter.withSeeds(List.of(HostPort.of(old.gossipAddress()))));
    }
  }

  /** Only the log answers a consistent lookup. */
  private static RosterNode awaitLog(RosterNode node) {
    var directory = RegistryService.of(node.system()).directory();
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> directory.currentName("any").isEmpty());
    return node;
  }
}
