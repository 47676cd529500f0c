package io.roster.node.common.internal.meters;

import io.micrometer.core.instrument.Counter;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.internal.collection.Surrogates;
import io.roster.node.common.internal.meters.NotableIds.Busy;
import io.roster.node.common.internal.meters.NotableIds.Failing;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The meters of one worker type on one node. Thread-safe. */
public final class TypeMeters {

  /** With slots of two seconds, the windows of the ids are one and 15 minutes long. */
  private static final int FAILING_SLOTS_PER_STEP = 15;

  /** From sending a call to its reply or failure. */
  public final DistributionRecorder calls = new DistributionRecorder();

  /** The sizes of the rows that are written or read. */
  public final DistributionRecorder states = new DistributionRecorder();

  final DistributionRecorder handled;

  private final Count messages;
  private final Count failures;
  private final Count failedCalls;
  private final TopIds busiest = new TopIds(1);
  private final TopIds withFailures = new TopIds(FAILING_SLOTS_PER_STEP);
  private final TopIds withFailedCalls = new TopIds(FAILING_SLOTS_PER_STEP);

  /** A meter, and its growth in the current slot. */
  private record Count(Counter meter, LongAdder fresh) {
    Count(Counter meter) {
      this(meter, new LongAdder());
    }

    void increment() {
      meter.increment();
      fresh.increment();
    }
  }

  TypeMeters(NodeMeters node, String alias) {
    String[] type = {"type", alias};
    messages =
        new Count(node.counter("messages", "Calls and other messages handled by workers", type));
    failures = new Count(node.counter("failures", "Failed handlers, processes and starts", type));
    failedCalls =
        new Count(
            node.counter("caller.failures", "Failed calls of this node and its clients", type));
    handled =
        node.timer(
            "call.duration", "From taking a call from the mailbox until its state is stored", type);
  }

  void onMessage(ProcessName worker) {
    messages.increment();
    busiest.add(worker);
  }

  /** A handler, the process or the start of a worker on this node has failed. */
  public void onFailure(ProcessName worker, String reason) {
    failures.increment();
    withFailures.add(worker, () -> reason);
  }

  /** {@code error} may run later, on another thread. Its text must be short. */
  public void onFailedCall(ProcessName worker, Supplier<String> error) {
    failedCalls.increment();
    withFailedCalls.add(worker, error);
  }

  /** Returns what has happened since the last slot ended. */
  TypeUsage endSlot() {
    Stream.of(busiest, withFailures, withFailedCalls).forEach(TopIds::endSlot);
    return new TypeUsage(
        messages.fresh.sumThenReset(),
        failures.fresh.sumThenReset(),
        failedCalls.fresh.sumThenReset(),
        calls.drain(),
        handled.drain(),
        states.drain());
  }

  NotableIds notableIds(int limit) {
    var busy = busiest.top(limit).stream().map(it -> new Busy(it.worker().value(), it.count()));
    var failing =
        Stream.concat(
            withFailedCalls.top(limit).stream().map(it -> failing(it, it.count(), 0)),
            withFailures.top(limit).stream().map(it -> failing(it, 0, it.count())));
    return NotableIds.merge(List.of(new NotableIds(busy.toList(), failing.toList())), limit);
  }

  private static Failing failing(TopIds.Counted id, long failedCalls, long failures) {
    // Cutting a long error can split a surrogate pair, which a frame cannot carry.
    String error = Surrogates.replaceLone(id.error());
    return new Failing(id.worker().value(), failedCalls, failures, error, id.errorMillis());
  }
}
