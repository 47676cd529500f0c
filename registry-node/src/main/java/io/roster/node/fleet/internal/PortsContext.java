package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.fleet.WorkerContext;
import io.roster.node.names.GlobalNames;

/** The context of a worker, taken from its node's ports. */
record PortsContext(ProcessName name, FleetPorts ports) implements WorkerContext {

  @Override
  public NodeName node() {
    return ports.processes().node().name();
  }

  @Override
  public GlobalNames names() {
    return ports.names();
  }

  @Override
  public Timers timers() {
    return ports.processes().timers();
  }

  @Override
  public <T> T provided(Class<T> type) {
    Object found = ports.provided().get(type);
    if (found == null) {
      throw new IllegalArgumentException(
          "worker %s: expected a module that provides a %s, got: %s"
              .formatted(name, type.getName(), ports.provided().keySet()));
    }
    return type.cast(found);
  }
}
