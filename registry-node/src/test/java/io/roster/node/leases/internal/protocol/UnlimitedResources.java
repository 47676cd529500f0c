package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import java.util.Optional;

final class UnlimitedResources implements LeaseResources {
  private final NodeId node;
  private long serial;

  UnlimitedResources(NodeId node) {
    this.node = node;
  }

  @Override
  public Optional<Pid> startProcess() {
    return Optional.of(new Pid(node, ++serial));
  }
}
