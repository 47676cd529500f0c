package io.roster.node.cli.internal.launch;

import static com.google.common.base.Preconditions.checkState;

import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.AdminClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the {@link NodeProbe} of one run of a local node. Not thread-safe. */
public final class ProbeReader {
  private final int adminPort;
  private final Runnable beforeFirstReply;
  private final Map<String, NodeProbe.Owner> names = new HashMap<>();
  private long serial;

  ProbeReader(int adminPort, Runnable beforeFirstReply) {
    this.adminPort = adminPort;
    this.beforeFirstReply = beforeFirstReply;
  }

  /** Until the cluster has formed, it gives up on an application that opens no admin port. */
  public static ProbeReader of(ClusterLayout.Node node, ChildNode child, boolean hasFormed) {
    var watch = new StartWatch();
    return new ProbeReader(
        node.port(ClusterLayout.Port.ADMIN),
        hasFormed || child.group().isEmpty() ? () -> {} : () -> watch.check(node.name(), child));
  }

  public AdminClient admin() {
    return ClusterLayout.client(adminPort);
  }

  /**
   * Updates {@link #names}. Empty if the node does not reply.
   *
   * @throws IllegalStateException if the node has no probe, or does not start
   */
  public Optional<NodeProbe.Status> read() {
    Optional<NodeProbe.Sample> found;
    try {
      found = admin().find(NodeProbe.SAMPLE + "?after=" + serial, NodeProbe.Sample.class);
    } catch (CommandFailure _) {
      if (serial == 0) {
        beforeFirstReply.run();
      }
      return Optional.empty();
    }
    checkState(
        found.isPresent(),
        "option --node-command: expected an application with this version of Roster that gets the whole environment, got: a node without the route %s",
        NodeProbe.SAMPLE);
    NodeProbe.Sample sample = found.get();
    serial = sample.serial();
    if (serial == 1) {
      names.clear();
    }
    sample.gone().forEach(names::remove);
    names.putAll(sample.changed());
    return Optional.of(sample.status());
  }

  public Map<String, NodeProbe.Owner> names() {
    return new HashMap<>(names);
  }
}
