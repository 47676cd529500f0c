package io.roster.junit.generated;

import java.util.List;
import java.util.StringJoiner;

/** A program and what happens to its cluster. A worker's number is its index in {@code roles}. */
record Script(Setup setup, List<Role> roles, List<Round> rounds) {

  /** The first nodes, which are also the voters of a quorum. */
  static final List<String> NODES = List.of("a", "b", "c");

  /** With {@code startsDrained}, no node takes workers when they are declared. */
  record Setup(
      boolean hasDatabase,
      boolean hasQuorum,
      boolean isExactlyOnce,
      boolean hasTerminate,
      boolean startsDrained,
      Limit limit) {}

  /** The limit that is small. */
  enum Limit {
    NONE,
    OUTBOX,
    MAILBOX
  }

  enum Kind {
    DECLARED,
    LASTING,
    /** Has an expiry and may delete itself. The other kinds never lose a state. */
    EXPIRING
  }

  /** The id decides where the worker runs. */
  record Role(String id, Kind kind, Job onStart, Job terminate) {}

  /** The callers begin just before the event, and run during it. */
  record Round(Event event, String node, List<Caller> callers) {}

  record Caller(String node, Job job) {}

  enum Event {
    NONE,
    JOIN,
    LEAVE,
    KILL,
    /** Each node that runs a fatal job is killed, and starts again. */
    CRASH,
    SPLIT,
    HEAL,
    TICK,
    PASSIVATION,
    EXPIRY
  }

  /** The body of a callback or caller. Only its first run has the ending, so no restart loops. */
  record Job(int number, List<Action> actions, Ending ending) {
    @Override
    public String toString() {
      return "job" + number + actions + (ending == Ending.RETURN ? "" : " " + ending);
    }
  }

  enum Ending {
    RETURN,
    THROW,
    STOP,
    DELETE
  }

  sealed interface Action {}

  /** An action that makes a worker run a job. The handler replies to a call with its state. */
  sealed interface Delivery extends Action {
    int to();

    Job job();
  }

  enum Way {
    CALL,
    CALL_ASYNC,
    CAST,
    SEND,
    TO_OWN_PID,
    /** As the result or the failure of {@code startJob}. */
    JOB,
    /** A job that ends its node in a round with {@link Event#CRASH}. */
    FATAL_JOB,
    /** A job whose input the first nodes cannot read. */
    NEWER_JOB,
    /** A job that ends when its worker is deleted. */
    OWNED_JOB
  }

  record Post(Way way, int to, Job job) implements Delivery {}

  enum Timing {
    ONCE,
    EVERY,
    EVERY_SINCE_ORIGIN,
    EVERY_FROM_NEXT_MULTIPLE,
    EVERY_LATEST,
    CRON,
    CRON_LATEST;

    boolean skipsMissed() {
      return this == EVERY_LATEST || this == CRON_LATEST;
    }
  }

  record Schedule(String key, Timing timing, int seconds, int to, Job job) implements Delivery {}

  record Cancel(String key) implements Action {}

  /** Runs {@code inside} even if the lock is taken. */
  record Lock(String name, Action inside) implements Action {}

  record Register(String name) implements Action {}

  /** Starts a linked child. */
  record Spawn() implements Action {}

  /** Takes time, so that events find code in progress. */
  record Work(int millis) implements Action {}

  record Freeze(int millis) implements Action {}

  record Outage(int millis, boolean losesAnswer) implements Action {}

  /** Whether both sides of a split may write. With a quorum, only one of them acknowledges. */
  boolean forks() {
    return !setup.hasDatabase && rounds.stream().anyMatch(round -> round.event == Event.SPLIT);
  }

  @Override
  public String toString() {
    var lines = new StringJoiner("\n").add(setup.toString());
    roles.forEach(role -> lines.add(role.toString()));
    for (Round round : rounds) {
      lines.add(round.event + " " + round.node);
      round.callers.forEach(caller -> lines.add("  on " + caller.node + ": " + caller.job));
    }
    return lines.toString();
  }
}
