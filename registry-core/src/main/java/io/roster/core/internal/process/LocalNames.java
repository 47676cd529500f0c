package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.collection.KeyedListeners;
import io.roster.core.internal.hook.WatchedNames;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The local names of one node. Thread-safe and non-blocking. */
final class LocalNames implements NameRegistry, WatchedNames {

  private final ProcessRuntime system;
  private final ConcurrentHashMap<ProcessName, ProcessCell> holders;
  private final KeyedListeners<ProcessName, Runnable> standbys = new KeyedListeners<>();

  LocalNames(ProcessRuntime system, ConcurrentHashMap<ProcessName, ProcessCell> holders) {
    this.system = system;
    this.holders = holders;
  }

  @Override
  public Registration register(ProcessName name, Pid pid) {
    system.onEffect();
    system.requireHere(pid);
    ProcessCell cell = system.find(pid).orElse(null);
    // Store the name with the process first, so that its exit always finds it.
    if (cell == null || !cell.update(it -> it.addName(name))) {
      return new Registration.NotAlive(name, pid);
    }
    while (true) {
      ProcessCell holder = holders.putIfAbsent(name, cell);
      if (cell.equals(holder)) {
        return new Registration.Registered(name, pid);
      }
      if (holder == null) {
        break;
      }
      if (holder.isAlive()) {
        cell.withRelations(it -> it.names().remove(name) != null);
        return new Registration.AlreadyRegistered(name, holder.pid());
      }
      // The holder is exiting and is about to release the name.
      holders.remove(name, holder);
    }
    if (!cell.isAlive()) {
      release(name, cell);
      return new Registration.NotAlive(name, pid);
    }
    return new Registration.Registered(name, pid);
  }

  @Override
  public boolean unregister(ProcessName name, Pid pid) {
    system.onEffect();
    ProcessCell holder = holders.get(name);
    if (holder == null || !holder.pid().equals(pid) || !holders.remove(name, holder)) {
      return false;
    }
    holder.withRelations(it -> it.names().remove(name) != null);
    standbys.forEach(name, Runnable::run);
    return true;
  }

  @Override
  public Runnable onRelease(ProcessName name, Runnable listener) {
    return standbys.add(name, listener);
  }

  @Override
  public Optional<Pid> whereis(ProcessName name) {
    return find(name).map(ProcessCell::pid);
  }

  Optional<ProcessCell> find(ProcessName name) {
    return Optional.ofNullable(holders.get(name)).filter(ProcessCell::isAlive);
  }

  void release(ProcessName name, ProcessCell cell) {
    holders.remove(name, cell);
  }

  boolean isHeldBy(ProcessName name, ProcessCell cell) {
    return cell.equals(holders.get(name));
  }

  void audit(Consumer<String> findings) {
    holders.forEach(
        (name, holder) -> {
          if (!holder.isAlive()) {
            findings.accept("name " + name + " is held by dead process " + holder.pid());
          }
        });
  }

  int size() {
    return holders.size();
  }
}
