package io.roster.core.internal.budget;

import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Ticker;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The memory for all that waits on one node. Each queue draws from it through a {@link Backlog}.
 * Thread-safe and non-blocking.
 *
 * <p>Any backlog may grow until 70 % of the limit is used. The rest is divided into equal slices,
 * and each halving of a backlog's size lets it use one more. So the largest is refused first, and
 * no number of large ones can take the room of a small one.
 *
 * <p>What cannot be refused and does not fit is an overdraft. It takes no room from other backlogs
 * until twice the limit is used.
 */
public final class ByteBudget {
  private static final Logger LOG = Loggers.of(ByteBudget.class);

  /** A backlog of this size is never refused. It is about what a worker or connection costs. */
  public static final int SMALL_BYTES = 4 << 10;

  private static final int HEAP_DIVISOR = 3;
  private static final double COMMON_SHARE = 0.7;

  /** A full heap lowers the limit by at most this factor, because it may be full of garbage. */
  private static final int SHRINK_MAX = 8;

  /**
   * How long the limit takes to grow back. A heap that was just full has little room, and
   * collections show late that it is full again.
   */
  private static final double RECOVERY_NANOS = 10e9;

  /**
   * The budget as an operator sees it.
   *
   * @param refused all messages that were refused for overload, including the dropped ones
   * @param dropped those whose senders were not told
   * @param largest in descending order, without small backlogs
   */
  public record Usage(
      long limitBytes, long usedBytes, long refused, long dropped, List<Entry> largest) {}

  /** One backlog, and how many messages it has refused. */
  public record Entry(String kind, String name, long bytes, long refused) {}

  private record Key(String kind, Object name) {}

  final Set<Backlog> listed = ConcurrentHashMap.newKeySet();
  final SharedBytes shared = new SharedBytes(this);

  private final Map<Key, Backlog> named = new ConcurrentHashMap<>();
  private final String node;
  private final BooleanSupplier isHeapFull;
  private final Ticker ticker;
  private final AtomicLong admitted = new AtomicLong();
  private final AtomicLong overdraft = new AtomicLong();
  private final LongAdder refused = new LongAdder();
  private final LongAdder dropped = new LongAdder();
  private final LongAdder disconnected = new LongAdder();
  private final LogLimit warnings = LogLimit.everySeconds(10);
  private volatile long fullLimit = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR;
  private volatile long limit = fullLimit;
  private volatile long lowered = fullLimit;
  private volatile long loweredNanos;

  ByteBudget(String node, BooleanSupplier isHeapFull, Ticker ticker) {
    this.ticker = ticker;
    loweredNanos = ticker.nowNanos();
    this.node = node;
    this.isHeapFull = isHeapFull;
  }

  public static ByteBudget of(ProcessSystem system) {
    return system.extension(ByteBudget.class, () -> create(system.node().name().value()));
  }

  /** A budget that no node shares. */
  public static ByteBudget create(String owner) {
    return new ByteBudget(owner, new HeapGauge()::isFull, Ticker.SYSTEM);
  }

  /**
   * Creates an empty backlog. It needs no closing once it is empty again.
   *
   * @param kind a constant, such as {@code mailbox}
   * @param name called only for operators, on any thread
   */
  public Backlog open(String kind, Supplier<String> name) {
    return new Backlog(this, kind, name, backlog -> {});
  }

  /** The backlog with this name, which exists while it is not empty. Charge it at once. */
  public Backlog named(String kind, Object name) {
    return named.computeIfAbsent(
        new Key(kind, name),
        key -> new Backlog(this, kind, name::toString, it -> named.remove(key, it)));
  }

  public long limitBytes() {
    return limit;
  }

  /** For tests: acts as on a heap that gives this limit. */
  public void setLimit(long bytes) {
    fullLimit = bytes;
    lowered = bytes;
    limit = bytes;
  }

  public long usedBytes() {
    return admitted.get() + overdraft.get();
  }

  /** Whether overdrafts have raised the use above {@code factor} times the limit. */
  public boolean exceeds(double factor) {
    return usedBytes() > factor * fullLimit;
  }

  /** Whether further overdrafts would endanger the node. */
  public boolean isExhausted() {
    return exceeds(2);
  }

  /** Garbage counts too, so this only confirms estimates that have filled the budget. */
  boolean isHeapTight() {
    return HeapGauge.usedBytes() > HEAP_DIVISOR * fullLimit / 2;
  }

  /** Counts a refusal that no {@link Backlog#tryAdd} has counted. */
  public void onRefused() {
    refused.increment();
  }

  /** Counts and logs that the sender of a refused message is not told. */
  public void onDropped(Object receiver) {
    countDropped();
    warn(
        "dropped a message for",
        () -> "%s (%d on this node so far)".formatted(receiver, dropped.sum()));
  }

  /** Like {@link #onDropped}, for a caller that logs. */
  public void countDropped() {
    dropped.increment();
  }

  public void onDisconnected(String client) {
    disconnected.increment();
    warn("disconnected the slow client", () -> client);
  }

  /** How many clients were disconnected because they did not read. */
  public long disconnected() {
    return disconnected.sum();
  }

  /** Logs each {@code event}, which must be a constant, at most once in ten seconds. */
  public void warn(String event, Supplier<String> subject) {
    if (warnings.allows(event)) {
      LOG.warn("{}: overloaded: {} {}", node, event, subject.get());
    }
  }

  public Usage usage(int largestMax) {
    record Sized(Backlog backlog, long bytes) {}
    List<Entry> largest =
        listed.stream()
            .map(it -> new Sized(it, it.bytes()))
            .sorted(Comparator.comparingLong(Sized::bytes).reversed())
            .limit(largestMax)
            .map(it -> it.backlog.describe(it.bytes))
            .toList();
    return new Usage(adjustLimit(), usedBytes(), refused.sum(), dropped.sum(), largest);
  }

  /** Whether {@code bytes} more fit, for a backlog that then has {@code size}. */
  boolean fits(long bytes, long size) {
    long level = admitted.get() + bytes;
    if (size <= SMALL_BYTES || level + overdraft.get() <= COMMON_SHARE * fullLimit / SHRINK_MAX) {
      return true;
    }
    double max = (double) adjustLimit();
    double smallness = size >= max ? 0 : Math.log(max / size) / Math.log(max / SMALL_BYTES);
    double share = max * (COMMON_SHARE + (1 - COMMON_SHARE) * smallness);
    return level <= share && level + overdraft.get() <= share + fullLimit;
  }

  /**
   * Returns the limit for the heap as it is now. On a full heap, the common share ends at what is
   * used. A lost update is repeated later.
   */
  public long adjustLimit() {
    long now = ticker.nowNanos();
    if (isHeapFull.getAsBoolean()) {
      loweredNanos = now;
      lowered =
          Math.max(fullLimit / SHRINK_MAX, Math.min(limit, (long) (admitted.get() / COMMON_SHARE)));
    }
    double recovered = Math.max(0, now - loweredNanos) / RECOVERY_NANOS;
    long next = (long) Math.min((double) fullLimit, lowered + recovered * fullLimit);
    limit = next;
    return next;
  }

  long overdraftBytes() {
    return overdraft.get();
  }

  void count(long bytes, boolean isOverdraft) {
    if (bytes != 0) {
      (isOverdraft ? overdraft : admitted).addAndGet(bytes);
    }
  }
}
