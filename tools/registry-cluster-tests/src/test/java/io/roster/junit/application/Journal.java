package io.roster.junit.application;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.junit.application.Blueprint.Service;
import io.roster.junit.application.Blueprint.Tie;
import io.roster.node.RosterNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** What has happened in a run, as seen from outside the cluster. Thread-safe. */
final class Journal {

  record Instance(Service service, Pid pid) {}

  /** {@code since} is the {@link #step} at which the monitor was set. */
  record Monitor(Pid watcher, Tie tie, Pid target, int since) {}

  record Report(Monitor monitor, ExitReason reason) {}

  final Map<NodeId, RosterNode> nodes = new ConcurrentHashMap<>();
  final Map<Pid, ExitReason> exits = new ConcurrentHashMap<>();
  final Queue<Report> reports = new ConcurrentLinkedQueue<>();

  /** True while nodes come, go, split or heal. */
  volatile boolean isChanging;

  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private final List<List<List<NodeId>>> sidesByStep = new CopyOnWriteArrayList<>();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();

  void note(String line) {
    lines.add(line);
  }

  void started(Service service, Pid pid) {
    note("  %s %s starts".formatted(service.name(), pid));
    systemOf(pid)
        .whenExited(
            pid,
            reason -> {
              note("  %s %s exits: %s".formatted(service.name(), pid, reason));
              exits.put(pid, reason);
            });
    instances.add(new Instance(service, pid));
  }

  ProcessSystem systemOf(Pid pid) {
    return Objects.requireNonNull(nodes.get(pid.node())).system();
  }

  boolean isAlive(Pid pid) {
    return systemOf(pid).isAlive(pid);
  }

  List<Instance> living() {
    return instances.stream().filter(it -> isAlive(it.pid)).toList();
  }

  List<Pid> living(String service) {
    return living().stream()
        .filter(it -> it.service.name().equals(service))
        .map(Instance::pid)
        .toList();
  }

  void changedTo(List<List<NodeId>> sides) {
    sidesByStep.add(sides);
  }

  List<List<NodeId>> sides() {
    return sidesByStep.getLast();
  }

  /** The number of the last completed change. */
  int step() {
    return sidesByStep.size() - 1;
  }

  boolean wereConnectedSince(int step, Pid one, Pid other) {
    var both = List.of(one.node(), other.node());
    return sidesByStep.stream()
        .skip(step)
        .allMatch(sides -> sides.stream().anyMatch(it -> it.containsAll(both)));
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
