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
  private final Map<String, NodeProbe.Owner> names = new HashMap<>();
  private long serial;

  public ProbeReader(int adminPort) {
    this.adminPort = adminPort;
  }

  public AdminClient admin() {
    return ClusterLayout.client(adminPort);
  }

  /**
   * Updates {@link #names}. Empty if the node does not reply.
   *
   * @throws IllegalStateException if the node has no probe
   */
  public Optional<NodeProbe.Status> read() {
    NodeProbe.Sample sample;
    try {
      sample = admin().value(NodeProbe.SAMPLE + "?after=" + serial, NodeProbe.Sample.class);
    } catch (CommandFailure e) {
      // Only the error for an unknown route quotes its path.
      checkState(
          !String.valueOf(e.getMessage()).contains(NodeProbe.SAMPLE),
          "option --node-command: expected an application with this version of Roster that gets the whole environment, got: %s",
          e.getMessage());
      return Optional.empty();
    }
    serial = sample.serial();
    if (serial == 1) {
      names.clear();
    }
    sample.gone().forEach(names::remove);
    names.putAll(sample.changed());
    return Optional.of(sample.status());
  }

  public boolean hasReplied() {
    return serial > 0;
  }

  public Map<String, NodeProbe.Owner> names() {
    return new HashMap<>(names);
  }
}
