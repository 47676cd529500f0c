package io.roster.core.internal.hook;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import java.util.Optional;
import java.util.function.Consumer;

/** A monitor by name that waits for the search of the name's owner. Thread-safe. */
public final class PendingMonitor {

  /** An extension of the process system, which serves the monitors that miss in one registry. */
  public record Finder(NameRegistry registry, Consumer<PendingMonitor> search) {}

  private final Object watcher;
  private final Consumer<Optional<Pid>> retarget;
  private final ProcessName name;
  private final Optional<Pid> gone;
  private boolean isResolved;

  public PendingMonitor(
      Object watcher, Consumer<Optional<Pid>> retarget, ProcessName name, Optional<Pid> gone) {
    this.watcher = watcher;
    this.retarget = retarget;
    this.name = name;
    this.gone = gone;
  }

  /** The watcher, as {@code ProcessRuntime.currentSender} identifies it. */
  public Object sender() {
    return watcher;
  }

  public ProcessName name() {
    return name;
  }

  /** A former owner that had exited before the monitor arrived. */
  public Optional<Pid> gone() {
    return gone;
  }

  /**
   * Monitors the owner, or fires without one. Only the first call counts, and no call returns
   * before its signal is on its way.
   */
  public synchronized void resolve(Optional<Pid> owner) {
    if (!isResolved) {
      isResolved = true;
      retarget.accept(owner);
    }
  }
}
