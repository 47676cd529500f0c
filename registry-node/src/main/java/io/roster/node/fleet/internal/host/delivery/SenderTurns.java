package io.roster.node.fleet.internal.host.delivery;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts idle ids that have unconfirmed sends, as many as fit into their share of the heap. The
 * others wait in the store. While any wait, a sender that has had its turn is passivated, so a
 * stuck receiver only delays the others. Confined to the part.
 */
final class SenderTurns<I> {

  /** The node's workers. */
  interface Senders<I> {
    /** {@code done} runs later, on the part. */
    void start(List<I> ids, Runnable done);

    /** The heap that it takes; zero unless it runs and has unconfirmed sends. */
    long bytes(I id);

    void evict(I id);
  }

  static final long TURN_NANOS = Duration.ofSeconds(2).toNanos();

  /** Only its load tells the size of a row, so the batches begin small. */
  private static final int BATCH_MIN = 2;

  private static final int BATCH_MAX = 256;

  private record Turn(long sinceNanos, long bytes) {}

  private final Senders<I> senders;
  private final long bytesMax;
  private final LongSupplier nanos;
  private final Map<I, Turn> turns = new LinkedHashMap<>();
  private long bytes;
  private int batch = BATCH_MIN;

  /** Continues once there is room. */
  private @Nullable Runnable waiting;

  SenderTurns(Senders<I> senders, long bytesMax, LongSupplier nanos) {
    this.senders = senders;
    this.bytesMax = bytesMax;
    this.nanos = nanos;
  }

  /** Begins a pass over all senders. */
  void beginPass() {
    batch = BATCH_MIN;
    measureAll();
  }

  /** {@code done} runs when all have started. Only then may the next call follow. */
  void start(List<I> ids, Runnable done) {
    if (ids.isEmpty()) {
      done.run();
    } else if (bytes >= bytesMax) {
      waiting = () -> start(ids, done);
    } else {
      List<I> next = ids.subList(0, Math.min(batch, ids.size()));
      senders.start(
          next,
          () -> {
            long largest = next.stream().mapToLong(this::measure).reduce(1, Math::max);
            batch = Math.clamp(bytesMax / 4 / largest, 1, Math.min(2 * batch, BATCH_MAX));
            start(ids.subList(next.size(), ids.size()), done);
          });
    }
  }

  void tick() {
    Runnable rest = waiting;
    if (rest == null) {
      return;
    }
    measureAll();
    long now = nanos.getAsLong();
    if (bytes < bytesMax) {
      waiting = null;
      rest.run();
      return;
    }
    // They have until the next tick. One that is too busy to end counts as any other worker.
    for (var turn : List.copyOf(turns.entrySet())) {
      if (now - turn.getValue().sinceNanos >= TURN_NANOS) {
        senders.evict(turn.getKey());
        bytes -= turn.getValue().bytes;
        turns.remove(turn.getKey());
      }
    }
  }

  private void measureAll() {
    List.copyOf(turns.keySet()).forEach(this::measure);
  }

  private long measure(I id) {
    long size = senders.bytes(id);
    Turn last = turns.remove(id);
    bytes += size - (last == null ? 0 : last.bytes);
    if (size > 0) {
      turns.put(id, new Turn(last == null ? nanos.getAsLong() : last.sinceNanos, size));
    }
    return size;
  }
}
