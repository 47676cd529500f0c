package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The voters as one node sees them.
 *
 * @param leader a hint: for a moment, two nodes can each see themselves here
 * @param voters those that count, by name
 * @param copies for each present voter that has read its folder, whether its log has had a batch
 * @param refusal the {@link LogState#refusal} of the voter that this node follows
 * @param isFoundedAgain whether that voter's log has replaced an earlier one
 * @param doubt why the log may have a successor or a rival. The node must then grant nothing, and
 *     report no lease as ended
 * @param otherLogs the present voters whose log is not the newest that this node knows
 * @param newcomers the wished voters that do not count yet
 */
public record LogStatus(
    Optional<NodeName> leader,
    List<Seat> voters,
    Map<NodeName, Boolean> copies,
    Optional<String> refusal,
    boolean isFoundedAgain,
    Optional<String> doubt,
    List<NodeName> otherLogs,
    VoterChange change,
    List<Seat> newcomers) {

  /** What a voter does for the log. */
  public enum Role {
    ABSENT,
    /** Present, but without a vote: it is empty, catches up, or cannot use its disk. */
    JOINING,
    VOTING
  }

  /**
   * One voter.
   *
   * @param lag the number of committed entries that it lacks, or zero without a leader
   * @param trouble what is wrong with its disk or its log, or empty
   * @param differs whether its state differs from the majority's, or from another's without one
   * @param graceNanos the {@link LogState#graceNanos} of its copy, or zero if that is unknown
   */
  public record Seat(
      NodeName name,
      Role role,
      long lag,
      String trouble,
      boolean lacksDirectory,
      boolean differs,
      long graceNanos) {}

  public boolean isUsed() {
    return copies.containsValue(true);
  }

  /** Any commit would be in one of a majority's copies. */
  public boolean isCertainlyUnused() {
    return !isUsed() && 2 * copies.size() > voters.size();
  }

  /**
   * The absent or troubled voters, while there is no leader. If only a founding can help, it also
   * waits for the wished ones.
   */
  public List<NodeName> waitingFor() {
    boolean needsFounding = 2 * count(Role.JOINING) >= voters.size();
    return Stream.concat(voters.stream(), newcomers.stream().filter(_ -> needsFounding))
        .filter(it -> leader.isEmpty() && (it.role == Role.ABSENT || !it.trouble.isEmpty()))
        .map(Seat::name)
        .toList();
  }

  /**
   * What an operator can do about {@link #waitingFor}, as a sentence to append. It may be empty.
   */
  public String remedy() {
    if (leader.isPresent() || count(Role.ABSENT) == 0) {
      return "";
    }
    return (count(Role.VOTING) == 0 ? ". A new log needs all voters" : "")
        + ". Start the absent voters. If one is lost for good, start an empty node with its name";
  }

  private long count(Role role) {
    return voters.stream().filter(it -> it.role == role).count();
  }

  /** Whether some voter has trouble, and the present ones without any are no majority. */
  public boolean isStoppedByTrouble() {
    long sound =
        voters.stream().filter(it -> it.role != Role.ABSENT && it.trouble.isEmpty()).count();
    return 2 * sound <= voters.size() && !troubles().isEmpty();
  }

  /** The troubles of all voters in one phrase, which may be empty. */
  public String troubles() {
    return voters.stream()
        .filter(it -> !it.trouble.isEmpty())
        .map(it -> "voter " + it.name + ": " + it.trouble)
        .collect(Collectors.joining("; "));
  }

  /** Present while voters whose states differ still run, because no majority tells them to stop. */
  public Optional<String> dispute() {
    var names =
        voters.stream().filter(it -> it.differs && it.role == Role.VOTING).map(Seat::name).toList();
    return Optional.of(names)
        .filter(it -> !it.isEmpty())
        .map(
            it ->
                "the states of the voters differ on %s, and they still vote, because they see no majority for any state. Start or upgrade the other voters. Keep all logs, because any may be the only correct one"
                    .formatted(it));
  }

  /** The likely reason why a command is not confirmed. */
  public String obstacle() {
    String waiting = waitingFor().isEmpty() ? "" : ", and wait for " + waitingFor();
    return leader
            .map(it -> "the voters' leader " + it + " did not confirm in time")
            .orElse("the voters have no leader" + waiting)
        + (troubles().isEmpty() ? "" : "; " + troubles());
  }
}
