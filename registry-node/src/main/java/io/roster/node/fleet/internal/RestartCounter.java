package io.roster.node.fleet.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.NameEvent;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the starts of this node, and which of them follow a failure. Thread-safe. */
final class RestartCounter {

  private final FleetContext fleet;

  /** Workers whose process or node has failed, and that have not run since. */
  private final Set<ProcessName> failed = ConcurrentHashMap.newKeySet();

  RestartCounter(FleetContext fleet) {
    this.fleet = fleet;
  }

  void onFailure(ProcessName worker) {
    failed.add(worker);
  }

  void forget(ProcessName worker) {
    failed.remove(worker);
  }

  void onStart(ProcessName worker) {
    fleet.meters.starts.increment();
    if (failed.remove(worker)) {
      fleet.meters.restarts.increment();
    }
  }

  void onName(NameEvent event) {
    switch (event) {
      case NameEvent.Unregistered(var name, Pid before) -> onReleased(name, before);
      case NameEvent.Registered(var name, Pid owner) -> onOwned(name, owner);
      case NameEvent.Moved(var name, Pid before, Pid owner) -> {
        onReleased(name, before);
        onOwned(name, owner);
      }
    }
  }

  private void onReleased(ProcessName worker, Pid before) {
    if (!fleet.isUp(before.node())) {
      failed.add(worker);
    }
  }

  private void onOwned(ProcessName worker, Pid owner) {
    if (!owner.nodeName().equals(fleet.self)) {
      failed.remove(worker);
    }
  }
}
