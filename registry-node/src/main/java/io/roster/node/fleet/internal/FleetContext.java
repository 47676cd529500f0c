package io.roster.node.fleet.internal;

import io.roster.core.machine.Machine;
import io.roster.core.machine.Part;
import io.roster.core.time.Timers;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The state and services that the classes of one node's fleet share. The methods are thread-safe.
 * The view and all changes to the table are confined to the {@link Part}.
 */
final class FleetContext extends WorkerRuntime {
  private static final Duration TICK = Duration.ofMillis(50);
  private static final Duration IDLE_TICK = Duration.ofSeconds(1);

  final FleetView view;
  final DesiredTable table = new DesiredTable();

  private final BooleanSupplier onTick;
  private Timers.Scheduled timer = () -> false;
  private long tickNanos = Machine.NEVER;

  /**
   * {@code onTick} runs periodically after the first task, and returns whether the fleet is idle.
   */
  FleetContext(Fleet api, FleetPorts ports, FleetOptions options, BooleanSupplier onTick) {
    super(api, ports, options);
    this.onTick = onTick;
    view =
        new FleetView(
            ports.membership().self(), options, ports.records()::isCutOff, part.nowNanos());
  }

  void execute(Runnable task) {
    after(Duration.ZERO, task);
  }

  void after(Duration delay, Runnable task) {
    var _ =
        part.after(
            delay,
            () -> {
              tickWithin(TICK); // the task may give an idle fleet something to do
              task.run();
            });
  }

  private void tickWithin(Duration delay) {
    long dueNanos = now() + delay.toNanos();
    if (dueNanos < tickNanos) {
      var _ = timer.cancel();
      tickNanos = dueNanos;
      timer = part.after(delay, this::tick);
    }
  }

  private void tick() {
    tickNanos = Machine.NEVER;
    tickWithin(IDLE_TICK); // first, so that ticks continue after a crash
    if (!onTick.getAsBoolean()) {
      tickWithin(TICK);
    }
  }

  /** False if this node lacks the worker's type. */
  boolean isPerId(DesiredWorker desired) {
    var type = types.get(desired.workerType());
    return type != null && type.isPerId();
  }

  /** Whether only a message starts the worker. Its first start needs none. */
  boolean startsOnDemand(DesiredWorker desired) {
    return desired.status() != DesiredWorker.Status.NEW && isPerId(desired);
  }
}
