package io.roster.node.names.internal.budget;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Ticker;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Limits what every node keeps: names, locks, leases and groups. Thread-safe.
 *
 * <p>Each node weighs its own replica, and compares that with the smallest limit that a node has
 * announced. So a registration asks nobody, and nothing else in a heap has any influence. Only
 * growth is refused.
 */
public final class NameBudget implements ClaimTable.Observer {
  private static final Logger LOG = Loggers.of(NameBudget.class);

  /** The rest is for tombstones, messages, the copies of a join and the collector. */
  private static final double HEAP_SHARE = 0.75;

  private static final long EMPTY_NODE_BYTES = 24 << 20;

  /** How much larger names are with references of eight bytes, as under ZGC. */
  private static final double WIDE_REFERENCES = 1.2;

  /**
   * Of the limit: what a name may use that has just lost its owner, so that a leak stops no
   * failover.
   */
  private static final double RETURN_SHARE = 1.06;

  /** Such a name may need a new lease, but leaked leases must leave room for it. */
  private static final double LEASE_SHARE = (1 + RETURN_SHARE) / 2;

  private static final double WARNING_SHARE = 0.7;

  /** For a restart: how long the limit of a silent node counts, and ended names are noted. */
  private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();

  /** A pending registration has further copies in requests and replies. */
  private static final int PENDING_WEIGHT_MIN = 3;

  private static final int PENDING_WEIGHT_MAX = 8;

  private final NodeId self;
  private final Ticker ticker;
  private final long roomBytes;
  private final LogLimit warnings = LogLimit.everySeconds(10);
  private final Map<NodeName, Limit> announced = new ConcurrentHashMap<>();
  private final EndedNames ended = new EndedNames();
  private final AtomicLong pending = new AtomicLong();
  private final AtomicLong groups = new AtomicLong();
  private final AtomicLong leases = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private volatile Footprint names = Footprint.NONE;
  private volatile @Nullable ClaimTable table;
  private volatile Limit own;
  private volatile Limit smallest;
  private volatile long tightUntilNanos;
  private long testLimitBytes = Long.MAX_VALUE;

  private record Limit(NodeName node, long bytes, long heardNanos) {}

  public NameBudget(NodeId self, Ticker ticker, long heapBytes) {
    this.self = self;
    this.ticker = ticker;
    double room = Math.max(HEAP_SHARE * heapBytes - EMPTY_NODE_BYTES, heapBytes / 4.0);
    boolean isNarrow = System.getProperty("java.vm.compressedOopsMode") != null;
    tightUntilNanos = ticker.nowNanos();
    roomBytes = (long) (isNarrow ? room : room / WIDE_REFERENCES);
    own = new Limit(self.name(), roomBytes, 0);
    smallest = own;
  }

  public static NameBudget of(ProcessSystem system) {
    return system.extension(
        NameBudget.class,
        () -> new NameBudget(system.node(), system.ticker(), Runtime.getRuntime().maxMemory()));
  }

  /** Weighs the rows of a table that is still empty. */
  public void watch(ClaimTable empty) {
    table = empty;
    empty.observe(this);
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes the table
  public void changing(String name, @Nullable ClaimRow before, @Nullable ClaimRow row) {
    if (before != null && row == null) {
      onEnded(name);
    }
    names = names.plus(Footprint.of(row)).minus(Footprint.of(before));
  }

  /**
   * Lowers this node's limit by what the names of so many processes take on a voter beyond their
   * weight.
   */
  public synchronized void reserveForVoter(long processes) {
    Footprint now = names;
    long extra = now.logged() + processes * Footprint.OWNER_BYTES - now.onOneOf(nodes() - 1);
    long left = Math.clamp(roomBytes - extra, 1, roomBytes);
    own = new Limit(self.name(), Math.min(left, testLimitBytes), 0);
    findSmallest();
  }

  public void countLeases(int added) {
    leases.addAndGet(added);
  }

  public void countGroup(ProcessName group, long addedBytes) {
    if (addedBytes < 0) {
      onEnded(group.value());
    }
    groups.addAndGet(addedBytes);
  }

  /** Counts the {@link #growth} of a registration until the table has it. */
  public void countPending(long addedBytes) {
    pending.addAndGet(addedBytes);
  }

  private void onEnded(String name) {
    long now = ticker.nowNanos();
    if (isTight()) {
      tightUntilNanos = now + MEMORY_NANOS;
    }
    if (now - tightUntilNanos < 0) {
      ended.add(name, limitBytes());
    }
  }

  /** What this node tells the others. */
  public long ownLimitBytes() {
    return own.bytes;
  }

  /** For tests: acts as on a heap that gives this limit. */
  public synchronized void setOwnLimit(long bytes) {
    testLimitBytes = bytes;
    own = new Limit(self.name(), bytes, 0);
    findSmallest();
  }

  /** A node repeats its limit each second. */
  public void onLimit(NodeName node, long bytes) {
    Limit before = announced.put(node, new Limit(node, bytes, ticker.nowNanos()));
    if (before == null || before.bytes != bytes) {
      findSmallest();
    }
  }

  private synchronized void findSmallest() {
    announced.values().removeIf(this::isStale);
    smallest =
        announced.values().stream().reduce(own, (one, two) -> two.bytes < one.bytes ? two : one);
  }

  private boolean isStale(Limit limit) {
    return !limit.node.equals(self.name()) && ticker.nowNanos() - limit.heardNanos > MEMORY_NANOS;
  }

  public long limitBytes() {
    if (isStale(smallest)) {
      findSmallest();
    }
    return smallest.bytes;
  }

  /** What the fullest node would hold after the loss of another. */
  public long usedBytes() {
    return usedOnOneOf(nodes() - 1);
  }

  private long usedOnOneOf(int nodes) {
    return names.onOneOf(nodes) + groups.get() + leases.get() * Footprint.LEASE_BYTES;
  }

  private int nodes() {
    ClaimTable known = table;
    return known == null ? 1 : known.complete.size() + 1;
  }

  public long refused() {
    return refused.get();
  }

  /** Whether an operator should know. */
  public boolean isTight() {
    return usedBytes() > WARNING_SHARE * limitBytes();
  }

  /** What a name would take with this metadata, beyond what it takes now. */
  public long growth(ProcessName name, Map<String, String> metadata) {
    Footprint next = Footprint.of(name.value(), self, Claim.checkedMetadata(name, metadata), false);
    Footprint now =
        shown(name)
            .map(it -> Footprint.of(name.value(), self, it.metadata(), false))
            .orElse(Footprint.NONE);
    return Math.max(0, next.minus(now).onOneOf(nodes() - 1));
  }

  /** Also finds a claim that is about to be removed. */
  private Optional<Claim> shown(ProcessName name) {
    return Optional.ofNullable(table).map(it -> it.row(name.value())).flatMap(ClaimRow::winner);
  }

  /** Why a name cannot be registered, or a group joined, if that adds so many bytes. */
  public Optional<String> refusal(ProcessName name, long bytes) {
    return admits(name, bytes) ? Optional.empty() : refuse();
  }

  public boolean admits(ProcessName name, long bytes) {
    if (bytes == 0 || fits(bytes, nodes() - 1, 1)) {
      return true;
    }
    // The room for the loss of a node is meant for these.
    boolean isSuccessor = shown(name).isPresent() || ended.mayContain(name.value());
    return isSuccessor && fits(bytes, nodes(), RETURN_SHARE);
  }

  /** Why the metadata of a name cannot grow by so many bytes. */
  public Optional<String> refusalOfUpdate(long bytes) {
    return bytes == 0 || fits(bytes, nodes() - 1, 1) ? Optional.empty() : refuse();
  }

  public Optional<String> refusalOfLease() {
    return fits(Footprint.LEASE_BYTES, nodes(), LEASE_SHARE) ? Optional.empty() : refuse();
  }

  /** The other nodes may have as much pending as this one, which it cannot see yet. */
  private boolean fits(long bytes, int nodes, double share) {
    long unseen = pending.get() * Math.clamp(nodes(), PENDING_WEIGHT_MIN, PENDING_WEIGHT_MAX);
    return usedOnOneOf(nodes) + unseen + bytes <= share * limitBytes();
  }

  private Optional<String> refuse() {
    refused.incrementAndGet();
    String cause =
        "the budget for names is full: "
            + fill()
            + (pending.get() > 0 ? ", and more are pending" : "")
            + ". Release names, or give that node a larger heap";
    if (warnings.allows()) {
      LOG.warn("{}: {}. roster doctor shows the largest prefix", self.name(), cause);
    }
    return Optional.of(cause);
  }

  private String fill() {
    return "names, leases and groups take "
        + size(usedBytes())
        + " of the "
        + size(limitBytes())
        + " that the heap of node "
        + smallest.node
        + " can hold";
  }

  /** For operators. Reads the whole table if it {@link #isTight}. */
  public String describe() {
    ClaimTable known = table;
    if (known == null || !isTight()) {
      return fill();
    }
    LargestPrefix largest = LargestPrefix.of(known.rows());
    long ofPrefix = (long) (largest.share() * names.onOneOf(nodes() - 1));
    return "%s, and more than that is refused. The largest prefix is \"%s\" with %s; leases take %s, and groups %s"
        .formatted(
            fill(),
            largest.prefix(),
            size(ofPrefix),
            size(leases.get() * Footprint.LEASE_BYTES),
            size(groups.get()));
  }

  private static String size(long bytes) {
    return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
  }
}
