package io.roster.node.cli.internal.launch;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.gson.annotations.SerializedName;
import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.cli.internal.launch.NodeHoldings.Leased;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a fault did to a name or lock. The components are JSON keys.
 *
 * @param from where its former holders ran, or a conflict's losers: on nodes, or as clients
 * @param to where its holders run, or a conflict's winner
 * @param reason why the former owner has ended, or empty
 */
record NameOutcome(
    String name,
    boolean lock,
    Kind outcome,
    List<String> from,
    List<String> to,
    String reason,
    String remedy) {

  /** In the order of a report. */
  enum Kind {
    @SerializedName("conflict")
    CONFLICT,
    @SerializedName("kept")
    KEPT,
    @SerializedName("merged")
    MERGED,
    @SerializedName("ended")
    ENDED,
    @SerializedName("duplicated")
    DUPLICATED,
    @SerializedName("paused")
    PAUSED,
    @SerializedName("leased")
    LEASED,
    @SerializedName("moved")
    MOVED,
    @SerializedName("restarted")
    RESTARTED,
    @SerializedName("registered")
    REGISTERED
  }

  private static final Comparator<NameOutcome> ORDER =
      Comparator.comparing(NameOutcome::outcome).thenComparing(NameOutcome::name);

  private record Owner(String place, String id, boolean isLease) {}

  /** Compares the holdings by node. {@code after} lacks the nodes that are down or paused. */
  static List<NameOutcome> between(
      Map<String, NodeHoldings> before, Map<String, NodeHoldings> after, Set<String> paused) {
    var former = owners(before);
    var present = owners(after);
    // A node can learn of a conflict later than the others.
    Set<List<?>> known = conflicts(before).map(NameOutcome::key).collect(toSet());
    ListMultimap<String, ConflictRow> conflicts = ArrayListMultimap.create();
    conflicts(after)
        .filter(it -> !known.contains(key(it)))
        .forEach(it -> conflicts.put(it.name(), it));
    return Stream.of(former.keySet(), present.keySet(), conflicts.keySet())
        .flatMap(Set::stream)
        .distinct()
        .flatMap(
            name -> {
              List<Owner> from = former.get(name);
              List<Owner> to = present.get(name);
              if (conflicts.containsKey(name)) {
                return Stream.of(
                    from.stream().anyMatch(Owner::isLease)
                        ? conflictOfLeases(name, from, to)
                        : conflict(name, conflicts.get(name)));
              }
              return kind(from, to, paused, isLeased(name, after))
                  .map(it -> of(name, it, places(from), places(to)))
                  .stream();
            })
        .sorted(ORDER)
        .toList();
  }

  /** Adds the reasons among these recent ends, and the workers whose states were merged or kept. */
  static List<NameOutcome> explained(List<NameOutcome> outcomes, List<HistoryReport.Owner> ends) {
    var byName = new HashMap<List<?>, NameOutcome>();
    outcomes.forEach(it -> byName.put(List.of(it.name, it.lock), it));
    // The best reason comes first, but a kept state replaces a merged one.
    for (var end :
        ends.stream().sorted(Comparator.comparing(HistoryReport.Owner::cause)).toList()) {
      List<?> key = List.of(end.name(), end.lock());
      NameOutcome known = byName.get(key);
      if (end.cause() == OwnerEnd.MERGED || end.cause() == OwnerEnd.KEPT) {
        Kind kind = end.cause() == OwnerEnd.KEPT ? Kind.KEPT : Kind.MERGED;
        NameOutcome worker =
            known == null ? of(end.name(), kind, List.of(end.node()), List.of()) : known;
        boolean isReplaced = worker.hadRivals() || worker.outcome == Kind.MERGED;
        byName.put(key, worker.because(isReplaced ? kind : worker.outcome, end));
      } else if (known != null
          && known.outcome != Kind.DUPLICATED
          && known.reason.isEmpty()
          && known.from.contains(end.place())) {
        byName.put(key, known.because(known.outcome, end));
      }
    }
    return byName.values().stream().sorted(ORDER.thenComparing(NameOutcome::lock)).toList();
  }

  private NameOutcome because(Kind kind, HistoryReport.Owner end) {
    return new NameOutcome(name, lock, kind, from, to, end.reason(), end.remedy());
  }

  /** Whether a takeover or a merge may still follow. */
  boolean mayChange() {
    return outcome == Kind.KEPT || hadRivals() || (outcome != Kind.MERGED && to.size() != 1);
  }

  private boolean hadRivals() {
    return outcome == Kind.MOVED && from.size() > 1;
  }

  private static Optional<Kind> kind(
      List<Owner> from, List<Owner> to, Set<String> paused, boolean isLeased) {
    if (to.size() > 1) {
      return Optional.of(Kind.DUPLICATED);
    } else if (!to.isEmpty() && from.containsAll(to) && from.size() == 1) {
      return Optional.empty();
    } else if (from.isEmpty()) {
      return Optional.of(Kind.REGISTERED);
    } else if (!to.isEmpty()) {
      return Optional.of(places(from).equals(places(to)) ? Kind.RESTARTED : Kind.MOVED);
    } else if (isLeased) {
      return Optional.of(Kind.LEASED);
    }
    return Optional.of(places(from).stream().anyMatch(paused::contains) ? Kind.PAUSED : Kind.ENDED);
  }

  /** The pids of a conflict would name the hosts of the leases. */
  private static NameOutcome conflictOfLeases(String name, List<Owner> from, List<Owner> to) {
    List<Owner> losers = from.stream().filter(it -> !to.contains(it)).toList();
    return of(name, Kind.CONFLICT, places(losers), places(to));
  }

  /** Of three rivals, one can win a conflict and lose the next. */
  private static NameOutcome conflict(String name, List<ConflictRow> rows) {
    Set<String> losers = rows.stream().flatMap(it -> it.losers().stream()).collect(toSet());
    Stream<String> winners =
        rows.stream().map(ConflictRow::winner).filter(it -> !losers.contains(it));
    return of(name, Kind.CONFLICT, nodesOfPids(losers.stream()), nodesOfPids(winners));
  }

  private static NameOutcome of(String name, Kind kind, List<String> from, List<String> to) {
    boolean isLock = name.startsWith(Claim.LOCK_PREFIX);
    return new NameOutcome(
        isLock ? name.substring(Claim.LOCK_PREFIX.length()) : name, isLock, kind, from, to, "", "");
  }

  private static ListMultimap<String, Owner> owners(Map<String, NodeHoldings> nodes) {
    SetMultimap<String, Owner> owners = HashMultimap.create();
    nodes.forEach(
        (node, it) -> {
          it.owned().forEach((name, id) -> owners.put(name, new Owner(node, id, false)));
          Maps.filterValues(it.leased(), Leased::hasRunningHolder)
              .forEach(
                  (name, lease) ->
                      owners.put(
                          name, new Owner(lease.holder().place(), lease.holder().lease(), true)));
        });
    return ArrayListMultimap.create(owners);
  }

  private static boolean isLeased(String name, Map<String, NodeHoldings> nodes) {
    return nodes.values().stream().anyMatch(it -> it.leased().containsKey(name));
  }

  private static Stream<ConflictRow> conflicts(Map<String, NodeHoldings> nodes) {
    return nodes.values().stream().flatMap(it -> it.conflicts().stream());
  }

  private static List<?> key(ConflictRow conflict) {
    return List.of(conflict.name(), conflict.losers(), conflict.epoch());
  }

  private static List<String> places(List<Owner> owners) {
    return owners.stream().map(Owner::place).sorted().toList();
  }

  private static List<String> nodesOfPids(Stream<String> pids) {
    return pids.map(pid -> pid.substring(1, pid.indexOf('#'))).distinct().sorted().toList();
  }

  String describe() {
    boolean isState = outcome == Kind.MERGED || outcome == Kind.KEPT;
    return change()
        + (reason.isEmpty() || isState ? "" : " (" + reason + ")")
        + (remedy.isEmpty() ? "" : "; " + remedy);
  }

  private String change() {
    String former = String.join(" and ", from);
    String present = String.join(" and ", to);
    return switch (outcome) {
      case CONFLICT ->
          "conflict: " + (to.isEmpty() ? "nobody" : present) + " won, " + former + " lost";
      case ENDED -> "ended on " + former;
      case DUPLICATED -> "has owners on " + present;
      case PAUSED -> "is out of reach on " + former;
      case LEASED -> "stays with " + former + " while its lease lasts";
      case KEPT, MERGED -> reason;
      case MOVED ->
          hadRivals()
              ? "ran on " + former + ", and continues on " + present
              : "moved from " + former + " to " + present;
      case RESTARTED -> "has a new owner on " + present;
      case REGISTERED -> "registered on " + present;
    };
  }
}
