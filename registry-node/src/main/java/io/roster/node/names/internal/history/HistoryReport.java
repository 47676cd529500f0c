package io.roster.node.names.internal.history;

import io.roster.core.identity.Pid;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.NameHistory.Recalled;
import io.roster.node.names.internal.history.OwnerNote.Grant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reply of {@code GET /history}. The components are JSON keys.
 *
 * @param owners by name, oldest first
 * @param sinceMs earlier ends may be missing
 * @param truncated whether some owners did not fit, or the kept states could not be read
 * @param silentNodes the members that did not reply, including the dead ones
 * @param oldNodes always empty. The command of release 7 fails without it
 */
public record HistoryReport(
    List<Owner> owners,
    long sinceMs,
    boolean truncated,
    List<String> silentNodes,
    List<String> oldNodes) {

  /**
   * One owner, or a worker's state from one side of a split.
   *
   * @param node for a lease, its last host
   * @param holder see {@link ClaimHolder}, also for its node and address
   * @param untilMs zero for a present owner. A kept state has only its {@code fromMs}, and repeats
   *     it
   * @param remedy empty if there is none
   */
  public record Owner(
      String name,
      boolean lock,
      String node,
      String owner,
      long token,
      long fromMs,
      long untilMs,
      OwnerEnd cause,
      String reason,
      String remedy,
      String holder,
      String holderNode,
      String holderAddress) {

    /** See {@link ClaimHolder#place}. */
    public String place() {
      return new ClaimHolder(holder, holderNode, holderAddress, "").place();
    }

    public String explanation() {
      return remedy.isEmpty() ? reason : reason + "; " + remedy;
    }
  }

  /** Merges the notes of at least one node. */
  public static HistoryReport of(List<Recalled> nodes, List<String> silent) {
    // A node that has never known a lease takes its process for another owner.
    Set<Pid> leases =
        nodes.stream()
            .flatMap(it -> it.notes().stream())
            .map(OwnerNote::grant)
            .filter(Grant::isLease)
            .map(Grant::pid)
            .collect(Collectors.toSet());
    var byOwner = new LinkedHashMap<List<?>, Evidence>();
    for (Recalled node : nodes) {
      node.notes().stream()
          .filter(it -> it.grant().isLease() || !leases.contains(it.grant().pid()))
          .sorted(
              Comparator.comparingLong(OwnerNote::atMs)
                  .thenComparing(it -> it.cause() != OwnerEnd.UNKNOWN))
          .forEach(
              it -> byOwner.computeIfAbsent(it.key(), _ -> new Evidence()).add(node.node(), it));
    }
    var sorted = new ArrayList<>(byOwner.values());
    sorted.sort(
        Comparator.comparing((Evidence it) -> it.best().name())
            .thenComparingLong(it -> it.best().grant().sinceMs())
            .thenComparingLong(Evidence::token));
    var owners = new ArrayList<Owner>();
    OwnerNote previous = null;
    for (Evidence it : sorted) {
      owners.add(it.toOwner(previous, silent));
      previous = it.best();
    }
    return new HistoryReport(
        owners,
        nodes.stream().mapToLong(Recalled::sinceMs).min().orElseThrow(),
        nodes.stream().anyMatch(Recalled::truncated),
        silent,
        List.of());
  }

  /** The names of these notes, beginning with the first of each node. */
  public static List<String> namesIn(List<Recalled> nodes) {
    return NoteShelves.inTurns(nodes.stream().map(Recalled::notes).toList()).stream()
        .map(OwnerNote::name)
        .distinct()
        .toList();
  }

  /** All that the nodes have seen of one owner. */
  private static final class Evidence {
    private final Map<String, OwnerNote> byNode = new TreeMap<>();
    private final Set<String> missedBy = new TreeSet<>();
    private final LongSummaryStatistics tokens = new LongSummaryStatistics();
    private @Nullable OwnerNote confirmed;

    /** A grant that says where the holder of a lease runs, which not every node knows. */
    private @Nullable Grant described;

    /** Takes the notes of a node in their order. */
    void add(String node, OwnerNote note) {
      tokens.accept(note.grant().token());
      if (!note.grant().holderNode().isEmpty() || !note.grant().holderAddress().isEmpty()) {
        described = note.grant();
      }
      byNode.merge(
          node, note, (known, next) -> known.cause().isGuess() ? next : known.orBetter(next));
      if (note.cause() == OwnerEnd.UNREACHABLE) {
        missedBy.add(node);
      } else if (note.cause() == OwnerEnd.NONE
          && note.grant().pid().nodeName().value().equals(node)) {
        confirmed = note;
      }
    }

    /** An owner has not ended while its own node shows it, whatever others have seen. */
    OwnerNote best() {
      return confirmed != null
          ? confirmed
          : byNode.values().stream().reduce(OwnerNote::orBetter).orElseThrow();
    }

    /** A lease keeps its first token. A process gets a higher one when it wins a conflict. */
    long token() {
      return best().grant().isLease() ? tokens.getMin() : tokens.getMax();
    }

    Owner toOwner(@Nullable OwnerNote previous, List<String> silent) {
      OwnerNote note = best();
      Grant grant = note.grant();
      boolean isLock = note.name().startsWith(Claim.LOCK_PREFIX);
      boolean isPresent = note.cause() == OwnerEnd.NONE;
      Grant known = Objects.requireNonNullElse(described, grant);
      ClaimHolder holder = known.claimHolder();
      long fromMs = previous != null && hasReplaced(previous) ? previous.atMs() : grant.sinceMs();
      return new Owner(
          note.name().substring(isLock ? Claim.LOCK_PREFIX.length() : 0),
          isLock,
          grant.pid().nodeName().value(),
          known.owner(),
          token(),
          fromMs,
          isPresent ? 0 : Math.max(fromMs, note.atMs()), // two clocks
          note.cause(),
          note.reason() + (isPresent ? doubt(grant, silent.contains(holder.node())) : ""),
          note.remedy(),
          holder.name(),
          holder.node(),
          holder.address());
    }

    private String doubt(Grant present, boolean isHolderSilent) {
      if (present.isLease() && isHolderSilent) {
        return " while its lease lasts; its node does not reply";
      }
      return missedBy.isEmpty() ? "" : "; it was unreachable from " + String.join(", ", missedBy);
    }

    private boolean hasReplaced(OwnerNote previous) {
      return (previous.cause() == OwnerEnd.TAKEN_OVER || previous.cause() == OwnerEnd.TRANSFERRED)
          && previous.name().equals(best().name())
          && previous.grant().sinceMs() == best().grant().sinceMs();
    }
  }
}
