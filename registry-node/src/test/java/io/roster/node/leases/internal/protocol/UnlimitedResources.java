package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.internal.turns.LineTable;
import java.util.Optional;

/** Gives each lease a pid, and refuses nothing. */
public final class UnlimitedResources implements LeaseResources {
  private final NodeId node;
  private long serial;

  public UnlimitedResources(NodeId node) {
    this.node = node;
  }

  @Override
  public LineTable lines() {
    return new LineTable(_ -> Optional.empty());
  }

  @Override
  public Optional<Pid> startProcess() {
    return Optional.of(new Pid(node, ++serial));
  }
}
