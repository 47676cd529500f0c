package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.LogStatus.Role;
import io.roster.node.log.internal.LogStatus.Seat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogStatus} for operators. The components are JSON keys.
 *
 * @param leader empty without one
 * @param voters those of the list, and then the wished ones that do not count yet
 * @param list the voters that count
 * @param wish the voters in this node's {@code --quorum}
 * @param change how the list follows the wish, or empty
 * @param isChanging whether the leader takes the steps now
 */
public record LogHealth(
    String leader,
    List<String> waitingFor,
    List<Row> voters,
    List<String> list,
    List<String> wish,
    String change,
    boolean isChanging) {

  private static final String NO_VOTE = "it does not vote yet";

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
        Stream.concat(status.voters().stream(), status.newcomers().stream())
            .map(
                it ->
                    new Row(
                        it.name().value(),
                        role(it, leader),
                        knowsLags ? it.lag() : null,
                        it.trouble(),
                        it.lacksDirectory(),
                        it.differs()))
            .toList(),
        status.change().list().stream().map(NodeName::value).toList(),
        status.change().wish().stream().map(NodeName::value).toList(),
        status.change().describe().orElse(""),
        status.change().isUnderWay());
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

  /**
   * Why the others cannot rely on the vote of this node. A new voter that waits for other nodes has
   * no such reason, or a rolling restart would never reach them.
   */
  public Optional<String> doubtAbout(String node) {
    return obstacleOf(node)
        .or(() -> voter(node).map(Row::trouble).filter(it -> !it.isEmpty()))
        .or(() -> voter(node).filter(it -> isChanging && !it.votes()).map(_ -> NO_VOTE));
  }

  /** What a starting node with this name still waits for. */
  public Optional<String> obstacleOf(String node) {
    Optional<Row> unseated = voter(node).filter(it -> !it.votes() && list.contains(node));
    return unseated
        .filter(Row::hasFailed)
        .map(it -> "it cannot vote: " + it.trouble)
        .or(this::outage)
        .or(() -> unseated.map(_ -> NO_VOTE));
  }
}
