package io.roster.testkit.contest;

import io.roster.testkit.agent.AgentLine;

/** What a node reports about the time between two moments. */
public sealed interface Observation {

  int node();

  long from();

  long to();

  /**
   * A time in which a process certainly owned a prize. It is reported when it begins and again when
   * it ends.
   *
   * @param id unique on the node
   * @param token the fencing token of a lock; otherwise zero
   * @param ending one of the constants here, or another exit reason
   */
  record Ownership(int node, long from, long to, int id, Prize prize, long token, String ending)
      implements Observation {

    public static final String OPEN = "open";
    public static final String RELEASED = "released";
    public static final String QUORUM_LOST = "QuorumLost";

    /** The owner trapped and ignored exit signals, and was killed. */
    public static final String FORCED = "forced";

    public boolean isOpen() {
      return ending.equals(OPEN);
    }

    public boolean isLost() {
      return ending.equals(QUORUM_LOST) || ending.equals(FORCED);
    }

    AgentLine toLine() {
      return AgentLine.of("owned", from, to, prize.kind().name(), prize.name(), id, token, ending);
    }
  }

  /** A request for a new name or lock. */
  record Request(int node, long from, long to, Prize.Kind kind, Outcome outcome)
      implements Observation {

    AgentLine toLine() {
      return AgentLine.of("requested", from, to, kind.name(), outcome);
    }
  }

  enum Outcome {
    GRANTED,
    TAKEN,
    REFUSED,
    UNKNOWN
  }

  /** The node's JVM did not run. */
  record Stall(int node, long from, long to) implements Observation {

    AgentLine toLine() {
      return AgentLine.of("stalled", from, to);
    }
  }

  static Observation parse(int node, AgentLine line) {
    long from = line.longNumber(0);
    long to = line.longNumber(1);
    return switch (line.verb()) {
      case "owned" -> {
        var prize = new Prize(Prize.Kind.valueOf(line.word(2)), line.word(3));
        long token = line.longNumber(5);
        yield new Ownership(node, from, to, line.number(4), prize, token, line.word(6));
      }
      case "requested" ->
          new Request(
              node, from, to, Prize.Kind.valueOf(line.word(2)), Outcome.valueOf(line.word(3)));
      case "stalled" -> new Stall(node, from, to);
      default ->
          throw new IllegalArgumentException("expected owned, requested or stalled, got: " + line);
    };
  }
}
