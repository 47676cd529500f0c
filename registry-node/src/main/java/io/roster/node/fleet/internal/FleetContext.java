package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.WorkerType;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * What the pieces of one node's fleet share. But for {@link #types} and {@link #now}, confined to
 * the fleet's thread.
 *
 * @param types the worker types of this node by alias; thread-safe
 */
record FleetContext(
    FleetPorts ports,
    FleetOptions options,
    FleetLoop loop,
    FleetLinks links,
    DesiredTable table,
    DesiredSync wishes,
    FleetView view,
    BackOff backOff,
    PendingStarts firstStarts,
    Map<String, WorkerType<?, ?, ?>> types) {

  static FleetContext of(FleetPorts ports, FleetOptions options) {
    var self = ports.transport().self().name();
    var loop = new FleetLoop(self);
    var links = new FleetLinks(ports.transport());
    var table = new DesiredTable();
    return new FleetContext(
        ports,
        options,
        loop,
        links,
        table,
        new DesiredSync(table, links, loop),
        new FleetView(
            ports.membership().self(),
            options,
            ports.records()::isCutOff,
            ports.processes().ticker().nowNanos()),
        new BackOff(options.pace().backOffMax()),
        new PendingStarts(self, links),
        new ConcurrentHashMap<>());
  }

  NodeId self() {
    return ports.transport().self();
  }

  NodeName selfName() {
    return self().name();
  }

  /** Whether this start of a node is up. Any thread may ask. */
  boolean isUp(NodeId node) {
    return ports
        .membership()
        .member(node.name())
        .filter(member -> member.id().equals(node) && member.isUp())
        .isPresent();
  }

  /** Whether what runs on a start of another node can store its state. Any thread may ask. */
  boolean canStore(NodeId node) {
    return isUp(node) && !ports.records().isCutOff(node);
  }

  long now() {
    return ports.processes().ticker().nowNanos();
  }

  /** The wall clock's time, which other nodes can compare with theirs. */
  static long wallMillis() {
    return System.currentTimeMillis();
  }

  /** The types that this node may run. */
  Set<String> typeAliases() {
    Set<String> roles = ports.membership().self().metadata().roles();
    return types.values().stream()
        .filter(type -> type.role().map(roles::contains).orElse(true))
        .map(WorkerType::alias)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Runs {@code action} on the fleet's thread, soon. */
  void post(Runnable action) {
    loop.post(action);
  }

  void after(Duration delay, Runnable action) {
    loop.after(delay, action);
  }
}
