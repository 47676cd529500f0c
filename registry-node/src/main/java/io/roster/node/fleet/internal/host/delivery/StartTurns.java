package io.roster.node.fleet.internal.host.delivery;

import io.roster.core.internal.budget.Backlog;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Starts idle ids that have stored work, in order, as many as fit into a share of the heap. One
 * always fits. While others wait, a worker that has had its turn is passivated. Confined to the
 * part.
 *
 * <p>One running sender keeps its receivers busy. Other senders to those receivers only get the
 * room that nobody else wants, so their rows are not loaded again and again.
 */
final class StartTurns {
  /**
   * What a worker needs.
   *
   * @param bytes of the heap; zero if that is unknown
   * @param receivers equal for senders that wait only for the same receivers; otherwise zero
   */
  record Need(long bytes, int receivers) {
    static final Need UNKNOWN = new Need(0, 0);
  }

  /** The node's workers. */
  interface Workers {
    /** {@code done} runs later, on the part. */
    void start(List<Due> ids, Runnable done);

    /** Empty if it does not run, or has done the work that it was started for. */
    Optional<Need> running(Due id);

    /** As of its last run. */
    Need idle(Due id);

    void evict(Due id);
  }

  private static final int STARTING_MAX = 1_000;

  /**
   * Beside workers that do not end after their turns, others start one by one, up to so many
   * shares.
   */
  private static final int STUCK_SHARES_MAX = 4;

  /** A turn is a second longer for each 10 MB, which take time to load and to write. */
  private static final int NANOS_PER_BYTE = 100;

  /** The pause between two checks of all ids, for each of them. */
  private static final long NANOS_PER_ID = 10_000;

  private static final class Turn {
    final Due id;
    final long rowBytes;
    long bytes;
    int receivers;
    long endNanos;

    /** Whether its start may be waiting for its shard. */
    boolean isStarting = true;

    /** When it was first asked to make room. */
    OptionalLong askedNanos = OptionalLong.empty();

    Turn(Due id, long rowBytes, long bytes) {
      this.id = id;
      this.rowBytes = rowBytes;
      this.bytes = bytes;
    }

    void update(Need need) {
      bytes = need.bytes == 0 ? bytes : need.bytes;
      receivers = need.receivers;
    }
  }

  private final Workers workers;
  private final Backlog loads;
  private final LongSupplier bytesMax;
  private final long turnNanos;
  private final int waitingMax;
  private final Map<String, Turn> waiting = new LinkedHashMap<>();
  private final Map<String, Turn> running = new LinkedHashMap<>();
  private long bytes;
  private int starting;

  /** How many running workers may still make room. */
  private int hopeful;

  private long nowNanos;
  private long checkedNanos;
  private boolean hasNews;

  StartTurns(Workers workers, Backlog loads, LongSupplier bytesMax, Duration turn, int waitingMax) {
    this.workers = workers;
    this.loads = loads;
    this.bytesMax = bytesMax;
    this.waitingMax = waitingMax;
    turnNanos = turn.toNanos();
  }

  void add(Due id, long rowBytes, long heapBytes) {
    waiting.putIfAbsent(id.name(), new Turn(id, rowBytes, heapBytes));
    hasNews = true;
  }

  boolean isWaiting(String name) {
    return waiting.containsKey(name);
  }

  boolean isFull() {
    return waiting.size() >= waitingMax;
  }

  boolean hasTurn(String name, long nanos) {
    Turn turn = running.get(name);
    return turn != null && nanos - turn.endNanos < 0;
  }

  void tick(long nanos) {
    nowNanos = nanos;
    long count = (long) running.size() + waiting.size();
    boolean isDue = count == 0 || nanos - checkedNanos >= count * NANOS_PER_ID;
    if (isDue) {
      checkedNanos = nanos;
      running.values().removeIf(this::hasEnded);
    }
    if ((isDue || hasNews) && !waiting.isEmpty()) {
      hasNews = false;
      startSome();
    }
  }

  private boolean hasEnded(Turn turn) {
    Optional<Need> need = workers.running(turn.id);
    need.filter(it -> it.bytes > 0).ifPresent(turn::update);
    turn.isStarting &= need.isEmpty();
    return need.isEmpty() && !turn.isStarting;
  }

  private void startSome() {
    var served = new HashSet<Integer>();
    var dispensable = new ArrayList<Turn>();
    hopeful = 0;
    bytes = 0;
    for (Turn turn : running.values()) {
      hopeful += nowNanos - turn.askedNanos.orElse(nowNanos) < turnNanos ? 1 : 0;
      bytes += turn.bytes;
      if (isServed(turn, served) || nowNanos - turn.endNanos >= 0) {
        dispensable.add(turn);
      }
    }
    var batch = new ArrayList<Turn>();
    if (!choose(batch, served)) {
      for (Turn turn : dispensable) {
        turn.askedNanos = OptionalLong.of(turn.askedNanos.orElse(nowNanos));
        workers.evict(turn.id);
      }
    }
    if (batch.isEmpty()) {
      return;
    }
    for (Turn turn : batch) {
      turn.endNanos = nowNanos + turnNanos + turn.bytes * NANOS_PER_BYTE;
      waiting.remove(turn.id.name());
      running.put(turn.id.name(), turn);
    }
    workers.start(
        batch.stream().map(turn -> turn.id).toList(),
        () -> {
          starting -= batch.size();
          loads.release(batch.stream().mapToLong(turn -> turn.rowBytes).sum());
          batch.forEach(turn -> turn.isStarting = false);
          hasNews = true;
        });
  }

  /** Returns false if running workers should make room. */
  private boolean choose(List<Turn> batch, Set<Integer> served) {
    var patient = new ArrayList<Turn>();
    for (Turn turn : waiting.values()) {
      turn.update(workers.idle(turn.id));
      // A full queue has to move, because the scan waits for it.
      if (isServed(turn, served) && !isFull()) {
        patient.add(turn);
      } else if (!admit(turn, batch)) {
        return fits(turn);
      }
    }
    for (Turn turn : patient) {
      if (!admit(turn, batch)) {
        break;
      }
    }
    return true;
  }

  private static boolean isServed(Turn turn, Set<Integer> served) {
    return turn.receivers != 0 && !served.add(turn.receivers);
  }

  private boolean fits(Turn turn) {
    long share = bytesMax.getAsLong();
    return bytes + turn.bytes <= share || (hopeful == 0 && bytes < STUCK_SHARES_MAX * share);
  }

  private boolean admit(Turn turn, List<Turn> batch) {
    if (starting >= STARTING_MAX || !fits(turn) || !loads.hasRoom(turn.rowBytes)) {
      return false;
    }
    loads.add(turn.rowBytes);
    starting++;
    hopeful++;
    bytes += turn.bytes;
    return batch.add(turn);
  }
}
