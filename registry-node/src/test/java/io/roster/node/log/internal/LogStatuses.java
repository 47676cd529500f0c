package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.LogStatus.Seat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Statuses of a log. */
public final class LogStatuses {
  private LogStatuses() {}

  /** The first voter leads, and none has a fault. */
  public static LogStatus changing(VoterChange change) {
    return new LogStatus(
        Optional.of(change.list().getFirst()),
        List.of(),
        Map.of(),
        Optional.empty(),
        false,
        Optional.empty(),
        List.of(),
        change,
        List.of());
  }

  /** The voters are as wished. */
  public static LogStatus of(
      Optional<NodeName> leader,
      List<Seat> voters,
      Map<NodeName, Boolean> copies,
      Optional<String> refusal,
      boolean isFoundedAgain) {
    List<NodeName> names = voters.stream().map(Seat::name).toList();
    var change = new VoterChange(names, names, Optional.empty());
    return new LogStatus(
        leader,
        voters,
        copies,
        refusal,
        isFoundedAgain,
        Optional.empty(),
        List.of(),
        change,
        List.of());
  }
}
