package io.roster.node.names.internal.table;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Iterators;
import com.google.common.collect.Multiset;
import com.google.common.collect.Streams;
import com.google.common.primitives.Longs;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's only copy of the claims of all nodes. Its {@code NameTable} writes the rows, and any
 * thread reads them.
 *
 * <p>Any thread can hide a process or a node. Lookups then miss all its names at once, although
 * removing them takes time.
 */
public final class ClaimTable implements RowTable {

  private static final String GRANTED_TOKEN = "granted-token";

  private final RowMap rows;

  // The names of the rows. Locks are apart, so that a list of names need not skip them.
  private final SortedNames sortedNames = new SortedNames();
  private final SortedNames sortedLocks = new SortedNames();

  /** For each pid or node, the calls of hide that unhide has not matched. Usually empty. */
  private final Map<Object, Integer> hidden = new ConcurrentHashMap<>();

  /** The exact size of {@link #hidden}; the map only estimates it. */
  private final AtomicInteger hiddenSize = new AtomicInteger();

  /** The nodes among them. */
  private final Multiset<NodeId> hiddenNodes = ConcurrentHashMultiset.create();

  /** The hidden processes that stand for a lease whose names are hidden too. */
  private final Set<Pid> hiddenLeases = ConcurrentHashMap.newKeySet();

  /** The rows with a winner, except locks. */
  private volatile int names;

  /** The members whose claims have all arrived since they came up. */
  public final Set<NodeId> complete = ConcurrentHashMap.newKeySet();

  public final Reservations reservations = new Reservations(this);
  public final ProtocolLimits limits;
  public final Doubts doubts;
  public final Tokens tokens = new Tokens();

  private Observer observer = (_, _, _) -> {};

  /** Told of each change of a row, before lookups show it. */
  public interface Observer {
    void changing(String name, @Nullable ClaimRow before, @Nullable ClaimRow row);
  }

  public ClaimTable(long seed, ProtocolLimits limits) {
    this.limits = limits;

    rows = new RowMap(seed, /* segmentBits= */ 6);
    doubts = new Doubts(this);
  }

  /** Call it before the first change. */
  public void observe(Observer only) {
    observer = only;
  }

  public boolean isComplete(NodeId member) {
    return complete.contains(member);
  }

  public @Nullable Pid owner(String name) {
    if (hiddenSize.get() == 0) {
      return rows.owner(name);
    }
    Pid owner = rows.owner(name);
    if (owner == null || (isHidden(owner) && reservations.of(name).isEmpty())) {
      return null;
    }
    ClaimRow row = visibleRow(name);
    return row == null ? null : row.owner();
  }

  public Optional<Claim> claim(String name) {
    ClaimRow row = visibleRow(name);
    return row == null ? Optional.empty() : row.winner();
  }

  private @Nullable ClaimRow visibleRow(String name) {
    if (hiddenSize.get() == 0) {
      return rows.row(name);
    }
    for (ClaimRow row = rows.row(name); row != null; ) {
      if (isHidden(row)) {
        return reservedRow(row);
      }
      // Reads again: an owner is no longer hidden once its rows have been removed.
      ClaimRow again = rows.row(name);
      if (row.equals(again)) {
        return row;
      }
      row = again;
    }
    return null;
  }

  /** The names of a lease outlast its process and its node. */
  private @Nullable ClaimRow reservedRow(ClaimRow hiddenRow) {
    return reservations
        .of(hiddenRow.name())
        .filter(reserved -> !hiddenLeases.contains(reserved.owner()))
        .filter(reserved -> reserved.since() == hiddenRow.winner().orElseThrow().since())
        .map(reserved -> ClaimRow.of(List.of(), Optional.of(reserved), List.of(reserved)))
        .orElse(null);
  }

  /**
   * The fencing token of a claim's holder. A lease keeps it when a failover raises the epoch, and
   * the holder of a lock whenever that is {@linkplain #raised raised}.
   */
  public long tokenOf(Claim claim) {
    return tokenOf(claim, it -> it.since() == claim.since());
  }

  /** A process that takes the name of a lease continues its tenure, with a token of its own. */
  public long tokenOfOwner(Claim claim) {
    return tokenOf(claim, it -> it.since() == claim.since() && it.owner().equals(claim.owner()));
  }

  private long tokenOf(Claim claim, Predicate<Claim> isOwnReservation) {
    Optional<Claim> reserved = reservations.of(claim.name().value()).filter(isOwnReservation);
    if (reserved.isPresent() || !Claim.isLock(claim.name())) {
      return reserved.orElse(claim).epoch();
    }
    Long granted = Longs.tryParse(claim.metadata().getOrDefault(GRANTED_TOKEN, ""));
    return granted == null ? claim.epoch() : granted;
  }

  /**
   * The claim with a higher epoch. That of a lock rises only if nobody else has had a higher token,
   * so its holder's token stays valid. The metadata tells it to the other nodes.
   */
  public Claim raised(Claim claim, long epoch) {
    Claim raised = claim.withEpoch(epoch);
    if (epoch == claim.epoch()
        || !Claim.isLock(claim.name())
        || reservations.of(claim.name().value()).isPresent()) {
      return raised;
    }
    var metadata = new HashMap<>(claim.metadata());
    metadata.putIfAbsent(GRANTED_TOKEN, Long.toString(claim.epoch()));
    try {
      return new Claim(
          claim.name(),
          epoch,
          claim.since(),
          claim.owner(),
          claim.id(),
          claim.replaces(),
          metadata);
    } catch (IllegalArgumentException tooLong) {
      return raised; // a program has registered the name itself, so its token follows the epoch
    }
  }

  /** The claim of a process of {@code node}, even if lookups show another. */
  public Optional<Claim> claimOf(String name, NodeId node) {
    ClaimRow row = rows.row(name);
    return row == null ? Optional.empty() : row.claimOf(node);
  }

  /** The winning claims, in order. Locks count only if the prefix is theirs. */
  public Stream<Claim> claims(String prefix) {
    return Streams.stream(claims(prefix, ""));
  }

  /** Those that sort behind {@code after}. */
  Iterator<Claim> claims(String prefix, String after) {
    return new PrefixScan(prefix, after, first -> sorted(prefix).from(first), this::claim);
  }

  /** The number of {@link #claims}. */
  public long count(String prefix) {
    return prefix.isEmpty() && hiddenSize.get() == 0 ? names : claims(prefix).count();
  }

  private SortedNames sorted(String name) {
    return name.startsWith(Claim.LOCK_PREFIX) ? sortedLocks : sortedNames;
  }

  /** Whether a list may have to skip many names that are about to be removed. */
  public boolean hasHidden() {
    return hiddenSize.get() != 0;
  }

  /** Whether lookups miss a name of the span because one of these nodes is hidden. */
  boolean hides(NameSpan span, Predicate<NodeId> nodes) {
    return hasHidden()
        && hiddenNodes.stream().anyMatch(nodes)
        && span.anyMatch(
            sorted(span.prefix())::from,
            name -> {
              Pid owner = rows.owner(name);
              return owner != null
                  && hiddenNodes.contains(owner.node())
                  && nodes.test(owner.node())
                  && owner(name) == null;
            });
  }

  private boolean isHidden(ClaimRow row) {
    if (hiddenSize.get() == 0) {
      return false;
    }
    Pid owner = row.owner();
    return owner != null && isHidden(owner);
  }

  private boolean isHidden(Pid owner) {
    return hidden.getOrDefault(owner.node(), 0) > 0 || hidden.getOrDefault(owner, 0) > 0;
  }

  /** Hides the names of a process until a matching {@code unhide}. */
  public void hide(Pid process) {
    addHidden(process, 1);
  }

  /** Hides the names of a node until a matching {@code unhide}. */
  public void hide(NodeId node) {
    hiddenNodes.add(node);
    addHidden(node, 1);
  }

  public void unhide(Pid process) {
    addHidden(process, -1);
  }

  public void unhide(NodeId node) {
    addHidden(node, -1);
    hiddenNodes.remove(node);
  }

  /** Hides or shows the names of the lease for which this process stands. */
  public void setLeaseHidden(Pid process, boolean isHidden) {
    if (isHidden ? hiddenLeases.add(process) : hiddenLeases.remove(process)) {
      addHidden(process, isHidden ? 1 : -1);
    }
  }

  private void addHidden(Object owner, int calls) {
    hidden.compute(
        owner,
        (_, before) -> {
          int sum = before == null ? calls : before + calls;
          hiddenSize.addAndGet((sum == 0 ? 0 : 1) - (before == null ? 0 : 1));
          return sum == 0 ? null : sum;
        });
  }

  @Override
  public @Nullable ClaimRow row(String name) {
    return rows.row(name);
  }

  @Override
  public Iterable<ClaimRow> rows() {
    return rows;
  }

  /** Like {@link #rows}, in the order in which changing them is fastest. */
  public Iterator<ClaimRow> sortedRows() {
    return rowsOf(Iterators.concat(sortedLocks.from(""), sortedNames.from("")), rows);
  }

  /** The {@link #sortedRows} as they are now. */
  @Override
  public Iterator<ClaimRow> frozenRows() {
    return rowsOf(Iterators.concat(sortedLocks.frozen(), sortedNames.frozen()), rows.frozen());
  }

  /** Skips the names that have no row. */
  private static Iterator<ClaimRow> rowsOf(Iterator<String> names, RowMap rows) {
    return Iterators.filter(
        Iterators.<String, @Nullable ClaimRow>transform(names, rows::row), ClaimRow.class);
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  public void set(String name, @Nullable ClaimRow before, @Nullable ClaimRow row) {
    observer.changing(name, before, row);
    if (row instanceof ClaimRow.Packed packed) {
      tokens.seen(name, packed.epoch());
    } else if (row != null) {
      row.winner().ifPresent(claim -> tokens.seen(name, claim.epoch()));
    }
    rows.set(name, before, row);
    if (before == null && row != null) {
      sorted(name).add(name);
    } else if (before != null && row == null) {
      sorted(name).remove(name);
    }
    names += weight(row) - weight(before);
  }

  private static int weight(@Nullable ClaimRow row) {
    return row == null || row.owner() == null || isLock(row) ? 0 : 1;
  }

  private static boolean isLock(ClaimRow row) {
    return row.name().startsWith(Claim.LOCK_PREFIX);
  }
}
