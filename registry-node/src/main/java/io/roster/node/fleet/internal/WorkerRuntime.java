package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.node.fleet.Fleet;
import io.roster.node.internal.metrics.NodeMeters;
import io.roster.worker.WorkerType;

/** What the workers of one node need, with any store. Thread-safe. */
final class WorkerRuntime {

  final Fleet api;
  final FleetPorts ports;
  final ProcessSystem system;
  final NodeName self;
  final Part part;
  final NodeMeters meters;
  final int messageBytesMax;
  final HandlerWatch handlers;
  final CallProbes probes;
  final RefusedCasts refusedCasts = new RefusedCasts();
  final TypeWarnings warnings;

  private final WorkerTypes types;

  WorkerRuntime(Fleet api, FleetPorts ports, WorkerTypes types, Part part, CallProbes probes) {
    this.types = types;
    this.api = api;
    this.ports = ports;
    system = ports.processes();
    self = system.node().name();
    meters = NodeMeters.of(system);
    this.part = part;
    messageBytesMax = types.messageBytesMax();
    handlers = new HandlerWatch(part.nowNanos());
    this.probes = probes;
    warnings = TypeWarnings.of(system);
  }

  long now() {
    return part.nowNanos();
  }

  ProcessName nameOf(WorkerType<?, ?, ?> type, String id) {
    return types.nameOf(type, id);
  }
}
