package io.roster.node.names;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.WorkerNames;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The winning claims, for lookups from any thread. Only the names thread publishes. Any thread can
 * mark a process or node as gone, which hides all its names at once.
 */
final class Replica {
  private final Map<ProcessName, Entry> entries = new ConcurrentHashMap<>();
  private final Map<NodeId, AtomicBoolean> nodes = new ConcurrentHashMap<>();

  /** Local processes, from their first registration until they exit. */
  private final Map<Pid, AtomicBoolean> processes = new ConcurrentHashMap<>();

  /** They count where no process has registered the name. */
  final WorkerNames workers;

  Replica(WorkerNames workers) {
    this.workers = workers;
  }

  private record Entry(Claim claim, Optional<Pid> owner, AtomicBoolean alive) {}

  Optional<Pid> whereis(ProcessName name) {
    var entry = entries.get(name);
    return entry != null && entry.alive.get() ? entry.owner : workers.whereis(name);
  }

  Optional<Claim> claim(ProcessName name) {
    var entry = entries.get(name);
    return entry != null && entry.alive.get() ? Optional.of(entry.claim) : workers.claim(name);
  }

  boolean isRegistered(ProcessName name) {
    var entry = entries.get(name);
    return entry != null && entry.alive.get();
  }

  Stream<Claim> registered() {
    return entries.values().stream().filter(entry -> entry.alive.get()).map(Entry::claim);
  }

  Stream<Claim> claims() {
    return Stream.concat(
        registered(),
        workers
            .names()
            .filter(name -> !isRegistered(name))
            .flatMap(name -> workers.claim(name).stream()));
  }

  void publish(ProcessName name, Optional<Claim> claim, NodeId self) {
    var owner = claim.map(Claim::owner);
    // The process or node may have gone while the claim was queued.
    var alive =
        owner.map(pid -> pid.node().equals(self) ? processes.get(pid) : nodes.get(pid.node()));
    if (alive.isPresent()) {
      entries.put(name, new Entry(claim.orElseThrow(), owner, alive.get()));
    } else {
      entries.remove(name);
    }
  }

  void attach(Pid pid) {
    processes.putIfAbsent(pid, new AtomicBoolean(true));
  }

  boolean isAttached(Pid pid) {
    return processes.containsKey(pid);
  }

  void processExited(Pid pid) {
    hide(processes.remove(pid));
  }

  void nodeUp(NodeId node) {
    nodes.putIfAbsent(node, new AtomicBoolean(true));
  }

  void nodeDown(NodeId node) {
    hide(nodes.remove(node));
  }

  private static void hide(@Nullable AtomicBoolean alive) {
    if (alive != null) {
      alive.set(false);
    }
  }
}
