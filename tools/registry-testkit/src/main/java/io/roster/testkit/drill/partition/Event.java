package io.roster.testkit.drill.partition;

/** An event in the history of a partition drill. */
public sealed interface Event {

  sealed interface OfClaim extends Event {
    ObservedClaim of();
  }

  record Granted(ObservedClaim of, String pid) implements OfClaim {}

  record Denied(ObservedClaim of, String owner) implements OfClaim {}

  /** The claim got no definite reply before the timeout. */
  record Undecided(ObservedClaim of, String detail) implements OfClaim {}

  /** The process released its name. */
  record Removed(ObservedClaim of) implements OfClaim {}

  /** The process was notified that it lost its name. */
  record Lost(ObservedClaim of, String winner) implements OfClaim {}

  record Exited(ObservedClaim of, String reason) implements OfClaim {}

  record SawDown(int observer, int subject) implements Event {}

  record SawUp(int observer, int subject) implements Event {}

  record Cut() implements Event {}

  record Healed() implements Event {}

  /** All replicas were correct from this time on. */
  record Agreed() implements Event {}
}
