package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.NameRegistry;
import java.util.Optional;
import java.util.function.Consumer;

/** A monitor by name that waits for the search of the name's owner. Thread-safe. */
public final class PendingMonitor {

  /** An extension of the process system, which serves the monitors that miss in one registry. */
  public record Finder(NameRegistry registry, Consumer<PendingMonitor> search) {}

  private final ProcessCell watcher;
  private final Ref ref;
  private final ProcessName name;
  private final Optional<Pid> gone;
  private boolean isResolved;

  PendingMonitor(ProcessCell watcher, Ref ref, ProcessName name, Optional<Pid> gone) {
    this.watcher = watcher;
    this.ref = ref;
    this.name = name;
    this.gone = gone;
  }

  /** The watcher, as {@link ProcessRuntime#currentSender} identifies it. */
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
      ProcessRuntime system = watcher.system();
      system.linker.retarget(watcher, ref, owner.orElse(system.outside));
    }
  }
}
