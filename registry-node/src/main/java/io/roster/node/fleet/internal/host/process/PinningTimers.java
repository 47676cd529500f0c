package io.roster.node.fleet.internal.host.process;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Optional;

/** Timers whose pending actions keep a worker's process from being passivated. */
record PinningTimers(Timers timers, HeldKeys<Object> pending, Pid process) implements Timers {

  private record OfNode(HeldKeys<Object> pending) {}

  static Timers of(ProcessContext self) {
    ProcessSystem system = self.system();
    OfNode all =
        system.extension(OfNode.class, () -> new OfNode(new HeldKeys<>(system, (_, _) -> {})));
    return new PinningTimers(system.timers(), all.pending, self.pid());
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    var key = new Object();
    var _ = pending.add(key, process);
    Scheduled timer =
        timers.after(
            delay,
            () -> {
              pending.remove(key, process);
              action.run();
            });
    return new Scheduled() {
      @Override
      public boolean cancel() {
        pending.remove(key, process);
        return timer.cancel();
      }

      @Override
      public Optional<Duration> remaining() {
        return timer.remaining();
      }
    };
  }
}
