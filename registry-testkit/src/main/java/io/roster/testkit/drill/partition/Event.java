package io.roster.testkit.drill.partition;

import java.util.Optional;

/** An event in the history of a partition drill. */
public sealed interface Event {

  default Optional<ObservedClaim> claim() {
    return switch (this) {
      case Granted(ObservedClaim of, String _) -> Optional.of(of);
      case Denied(ObservedClaim of, String _) -> Optional.of(of);
      case Undecided(ObservedClaim of, String _) -> Optional.of(of);
      case Removed(ObservedClaim of) -> Optional.of(of);
      case Lost(ObservedClaim of, String _) -> Optional.of(of);
      case Exited(ObservedClaim of, String _) -> Optional.of(of);
      case SawDown _, SawUp _, Cut _, Healed _, Agreed _ -> Optional.empty();
    };
  }

  record Granted(ObservedClaim of, String pid) implements Event {}

  record Denied(ObservedClaim of, String owner) implements Event {}

  /** The claim got no definite reply before the timeout. */
  record Undecided(ObservedClaim of, String detail) implements Event {}

  /** The process released its name. */
  record Removed(ObservedClaim of) implements Event {}

  /** The process was notified that it lost its name. */
  record Lost(ObservedClaim of, String winner) implements Event {}

  record Exited(ObservedClaim of, String reason) implements Event {}

  record SawDown(int observer, int subject) implements Event {}

  record SawUp(int observer, int subject) implements Event {}

  record Cut() implements Event {}

  record Healed() implements Event {}

  /** All replicas were correct from this time on. */
  record Agreed() implements Event {}
}
