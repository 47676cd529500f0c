package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.time.Ticker;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The last status of each voter that is linked and not silent. */
public final class PresentVoters {
  public static final long STATUS_PERIOD_NANOS = 400_000_000L;
  private static final long SILENCE_NANOS = 3 * STATUS_PERIOD_NANOS;

  private final Map<NodeName, Status> statuses = new TreeMap<>();
  private final Map<NodeName, Long> heardAt = new HashMap<>();
  private final Ticker clock;

  public PresentVoters(Ticker base) {
    clock = PauseDetector.awakeClock(base);
  }

  public void heard(NodeName voter, Status status) {
    statuses.put(voter, status);
    heardAt.put(voter, clock.nowNanos());
  }

  /** Counts as a repeat of the last status. */
  public void keep(NodeName voter) {
    heardAt.replace(voter, clock.nowNanos());
  }

  public void forget(NodeName voter) {
    statuses.remove(voter);
  }

  public void forgetSilent() {
    long now = clock.nowNanos();
    heardAt.values().removeIf(at -> now - at > SILENCE_NANOS);
    statuses.keySet().retainAll(heardAt.keySet());
  }

  /** By name. */
  public Collection<Status> all() {
    return statuses.values();
  }

  /** The usable disks, by name. */
  public List<VoterDisk> disks() {
    return all().stream().flatMap(it -> it.disk().stream()).toList();
  }

  public Optional<Status> of(NodeName voter) {
    return Optional.ofNullable(statuses.get(voter));
  }

  public boolean has(VoterId id) {
    return of(id.name()).flatMap(Status::disk).filter(it -> it.id().equals(id)).isPresent();
  }

  /**
   * The newest leader, or else a voter that follows it. It has the log of most voters, or else the
   * view's log, or a descendant. So a leader that returns from a pause revives no replaced log.
   */
  Optional<Status> source(Lineage viewed, int named) {
    var logs = all().stream().map(Status::lineage).filter(it -> !it.isEmpty()).toList();
    Lineage current =
        logs.stream()
            .filter(it -> 2 * Collections.frequency(logs, it) > named)
            .findFirst()
            .orElse(viewed);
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

  public LogStatus summary(List<NodeName> named, Optional<Status> source) {
    var lags = source.map(Status::lags).orElse(Map.of());
    var seats = new ArrayList<LogStatus.Seat>();
    var copies = new HashMap<NodeName, Boolean>();
    for (NodeName name : named) {
      of(name).filter(it -> it.disk().isPresent()).ifPresent(it -> copies.put(name, it.isUsed()));
      var role = of(name).map(it -> role(it, source)).orElse(LogStatus.Role.ABSENT);
      String trouble = of(name).map(Status::trouble).orElse("");
      boolean inMemory = of(name).flatMap(Status::disk).filter(it -> !it.isDurable()).isPresent();
      boolean differs = of(name).filter(new DigestVotes(this)::differs).isPresent();
      seats.add(
          new LogStatus.Seat(name, role, lags.getOrDefault(name, 0L), trouble, inMemory, differs));
    }
    return new LogStatus(
        source.flatMap(Status::leader),
        List.copyOf(seats),
        Map.copyOf(copies),
        source.flatMap(Status::refusal),
        source.filter(it -> it.lineage().ids().size() > 1).isPresent());
  }

  private static LogStatus.Role role(Status voter, Optional<Status> source) {
    Predicate<VoterDisk> votes =
        own -> {
          VoterDisk newest = source.flatMap(Status::disk).orElse(own);
          return own.isSeatedIn(newest.lineage())
              && !own.hasRetired(own.lineage())
              && newest.committed().voting().contains(own.id());
        };
    return voter.disk().filter(votes).isPresent() ? LogStatus.Role.VOTING : LogStatus.Role.JOINING;
  }
}
