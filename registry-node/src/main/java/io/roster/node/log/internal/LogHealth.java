package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.LogStatus.Role;
import io.roster.node.log.internal.LogStatus.Seat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStatus} for operators. The components are JSON keys.
 *
 * @param leader empty without one
 */
public record LogHealth(String leader, List<String> waitingFor, List<Row> voters) {

  /**
   * One voter.
   *
   * @param role {@code leader}, {@code voting}, {@code joining}, {@code failed} or {@code absent}
   * @param lag null unless this node hears the leader
   * @param differs see {@link Seat}
   */
  public record Row(
      String name,
      String role,
      @Nullable Long lag,
      String trouble,
      boolean lacksDirectory,
      boolean differs) {

    public boolean votes() {
      return role.equals("leader") || role.equals("voting");
    }

    public boolean hasFailed() {
      return role.equals("failed");
    }
  }

  public static LogHealth of(LogStatus status) {
    String leader = status.leader().map(NodeName::value).orElse("");
    boolean knowsLags = status.voters().stream().anyMatch(it -> role(it, leader).equals("leader"));
    return new LogHealth(
        leader,
        status.waitingFor().stream().map(NodeName::value).toList(),
        status.voters().stream()
            .map(
                it ->
                    new Row(
                        it.name().value(),
                        role(it, leader),
                        knowsLags ? it.lag() : null,
                        it.trouble(),
                        it.lacksDirectory(),
                        it.differs()))
            .toList());
  }

  private static String role(Seat seat, String leader) {
    if (seat.role() == Role.JOINING && !seat.trouble().isEmpty()) {
      return "failed";
    }
    boolean leads = seat.role() == Role.VOTING && seat.name().value().equals(leader);
    return leads ? "leader" : seat.role().name().toLowerCase(Locale.ROOT);
  }

  public Optional<Row> voter(String name) {
    return voters.stream().filter(it -> it.name.equals(name)).findAny();
  }

  /** Present without a leader. */
  public Optional<String> outage() {
    String waiting = waitingFor.isEmpty() ? "" : ", and wait for " + String.join(", ", waitingFor);
    return Optional.of("the voters have no leader" + waiting).filter(_ -> leader.isEmpty());
  }

  public List<String> troubles() {
    return voters.stream()
        .filter(it -> !it.trouble.isEmpty())
        .map(it -> "voter " + it.name + ": " + it.trouble)
        .toList();
  }

  /** Why the others cannot rely on the vote of this node. */
  public Optional<String> doubtAbout(String node) {
    return obstacleOf(node).or(() -> voter(node).map(Row::trouble).filter(it -> !it.isEmpty()));
  }

  /** What a starting node with this name still waits for. */
  public Optional<String> obstacleOf(String node) {
    Optional<Row> unseated = voter(node).filter(it -> !it.votes());
    return unseated
        .filter(Row::hasFailed)
        .map(it -> "it cannot vote: " + it.trouble)
        .or(this::outage)
        .or(() -> unseated.map(_ -> "it does not vote yet"));
  }
}
