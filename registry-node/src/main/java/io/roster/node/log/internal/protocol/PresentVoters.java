package io.roster.node.log.internal.protocol;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.time.Ticker;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.VoterChange;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Seen;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The last status of each voter that is linked and not silent. */
public final class PresentVoters {
  public static final long STATUS_PERIOD_NANOS = 400_000_000L;
  private static final long SILENCE_NANOS = 3 * STATUS_PERIOD_NANOS;

  public final KnownLog known;
  private final Map<NodeName, Status> statuses = new TreeMap<>();
  private final Map<NodeName, Long> heardAt = new HashMap<>();
  private final Ticker clock;

  public PresentVoters(Ticker base, KnownLog known) {
    this.known = known;
    clock = PauseDetector.awakeClock(base);
  }

  /** Returns false if it only repeats that voter's last status. */
  public boolean heard(NodeName voter, Status status) {
    heardAt.put(voter, clock.nowNanos());
    return !status.equals(statuses.put(voter, status));
  }

  /** Counts as a repeat of the last status. */
  public void keep(NodeName voter) {
    heardAt.replace(voter, clock.nowNanos());
  }

  public void forget(NodeName voter) {
    statuses.remove(voter);
  }

  /** Returns whether it has forgotten any. */
  public boolean forgetSilent() {
    long now = clock.nowNanos();
    heardAt.values().removeIf(at -> now - at > SILENCE_NANOS);
    return statuses.keySet().retainAll(heardAt.keySet());
  }

  /** By name. */
  public Collection<Status> all() {
    return statuses.values();
  }

  Set<NodeName> names() {
    return statuses.keySet();
  }

  /** The usable disks, by name. */
  public List<VoterDisk> disks() {
    return all().stream().flatMap(it -> it.disk().stream()).toList();
  }

  public Optional<Status> of(NodeName voter) {
    return Optional.ofNullable(statuses.get(voter));
  }

  boolean hasDisk(NodeName voter) {
    return of(voter).flatMap(Status::disk).isPresent();
  }

  public boolean has(VoterId id) {
    return of(id.name()).flatMap(Status::disk).filter(it -> it.id().equals(id)).isPresent();
  }

  /**
   * The absent nodes that any voter's {@code --quorum} names. The known list may be outdated, and
   * they may have the log with the current one.
   */
  List<NodeName> absentWishes() {
    return known.voters().stream()
        .flatMap(it -> of(it).stream())
        .flatMap(it -> it.voters().stream())
        .filter(it -> !hasDisk(it))
        .distinct()
        .toList();
  }

  Stream<VoterDisk> holders(Lineage log) {
    return disks().stream().filter(it -> it.lineage().equals(log));
  }

  /** The voters with a log that is foreign to this one, unless most voters of the list have it. */
  public List<VoterDisk> rivals(Lineage log) {
    return disks().stream()
        .filter(it -> it.lineage().isForeignTo(log))
        .filter(_ -> 2 * holders(log).count() <= known.voters().size())
        .toList();
  }

  /** Whether this voter is set aside as sick, and enough others are sound to elect a leader. */
  public boolean isDispensable(NodeName voter) {
    Set<NodeName> aside = known.aside();
    if (!aside.contains(voter)) {
      return false;
    }
    Collection<VoterId> voting = known.seen().seats().voting();
    long sound =
        voting.stream()
            .filter(it -> has(it) && !aside.contains(it.name()))
            .map(it -> of(it.name()).orElseThrow())
            .filter(it -> it.progress().isPresent() && !it.givesWay())
            .count();
    return 2 * sound > voting.size();
  }

  /** Whether any of them reports trouble with its disk or its log. */
  public boolean hasTrouble() {
    return all().stream().anyMatch(it -> !it.trouble().isEmpty());
  }

  /**
   * The newest leader of the known log, or else a voter that follows it. So a leader that returns
   * from a pause revives no replaced log.
   */
  Optional<Status> source() {
    Lineage current = known.seen().lineage();
    return all().stream()
        .filter(it -> it.lineage().includes(current))
        .filter(it -> it.leader().isPresent() && it.disk().isPresent())
        .filter(it -> !new DigestVotes(this).isOutvoted(it))
        .max(
            Comparator.comparingInt((Status it) -> it.lineage().ids().size())
                .thenComparingInt(Status::term)
                .thenComparing(Status::leads)
                .thenComparing(it -> !it.givesWay()));
  }

  /** Any change needs the consent of all present nodes, so one wrong list changes nothing. */
  public VoterChange change() {
    List<NodeName> list = known.voters();
    return new VoterChange(list, known.wish, obstacle(list, known.wish));
  }

  private Optional<String> obstacle(List<NodeName> list, List<NodeName> wish) {
    var dissenters = new TreeSet<>(known.dissenters());
    dissenters.addAll(Maps.filterValues(statuses, it -> !it.voters().equals(wish)).keySet());
    if (!dissenters.isEmpty()) {
      return Optional.of(VoterChange.dissentOf(dissenters.stream().map(NodeName::value).toList()));
    }
    if (list.equals(wish)) {
      return Optional.empty();
    }
    if (2 * list.stream().filter(this::hasDisk).count() <= list.size()) {
      return Optional.of("a majority of the voters");
    }
    // A voter that works gives up its seat only while all that stay do so too.
    boolean onlyShrinks =
        list.containsAll(wish) && list.stream().allMatch(it -> wish.contains(it) || hasDisk(it));
    Lineage log = known.seen().lineage();
    var missing =
        wish.stream()
            .filter(it -> onlyShrinks || !list.contains(it))
            .filter(it -> !hasDisk(it) || !log.includes(of(it).orElseThrow().lineage()))
            .toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(missing + " to run with an empty or usable log");
  }

  /** The view's {@code doubt} outlasts its {@code source}, so that no command slips through. */
  public LogStatus summary(Optional<Status> source, Optional<String> doubt) {
    Seen seen = known.seen();
    VoterChange change = change();
    var lags = source.map(Status::lags).orElse(Map.of());
    var copies = new HashMap<NodeName, Boolean>();
    for (NodeName name : change.list()) {
      of(name).filter(it -> it.disk().isPresent()).ifPresent(it -> copies.put(name, it.isUsed()));
    }
    var otherLogs =
        Maps.filterValues(
            statuses, it -> !it.lineage().isEmpty() && !it.lineage().equals(seen.lineage()));
    return new LogStatus(
        source.flatMap(Status::leader),
        change.list().stream().map(it -> seat(it, seen, lags)).toList(),
        Map.copyOf(copies),
        source.flatMap(Status::refusal),
        source.filter(it -> it.lineage().ids().size() > 1).isPresent(),
        doubt,
        List.copyOf(otherLogs.keySet()),
        change,
        change.wish().stream()
            .filter(it -> !change.list().contains(it))
            .map(it -> seat(it, seen, lags))
            .toList());
  }

  private LogStatus.Seat seat(NodeName name, Seen seen, Map<NodeName, Long> lags) {
    Optional<Status> status = of(name);
    Optional<VoterDisk> disk = status.flatMap(Status::disk);
    boolean votes =
        disk.filter(it -> it.isSeatedIn(seen.lineage()) && !it.hasRetired(it.lineage()))
            .filter(it -> seen.seats().voting().contains(it.id()))
            .isPresent();
    var withoutVote = status.isPresent() ? LogStatus.Role.JOINING : LogStatus.Role.ABSENT;
    return new LogStatus.Seat(
        name,
        votes ? LogStatus.Role.VOTING : withoutVote,
        lags.getOrDefault(name, 0L),
        status.map(Status::trouble).orElse(""),
        disk.filter(it -> !it.isDurable()).isPresent(),
        status.filter(new DigestVotes(this)::differs).isPresent(),
        status.filter(_ -> votes).map(Status::graceNanos).orElse(0L));
  }
}
