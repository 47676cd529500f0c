package io.roster.junit.generated;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.junit.generated.Script.Delivery;
import io.roster.junit.generated.Script.Ending;
import io.roster.junit.generated.Script.Event;
import io.roster.junit.generated.Script.Post;
import io.roster.junit.generated.Script.Way;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What a script has done, in order. Thread-safe. An entry's position {@code at} is also its id. A
 * worker's state is the list of the handler runs that it has kept.
 */
final class History {

  /** In place of a worker's number or a message's id. */
  static final int NONE = -1;

  sealed interface Entry {
    int at();
  }

  record Began(int at, Event event, String node) implements Entry {}

  /** Something in this round that may fail messages to a worker, or to all for {@link #NONE}. */
  record Trouble(int at, int worker, String what) implements Entry {}

  enum Phase {
    CALLER,
    ON_START,
    HANDLER,
    TERMINATE
  }

  /** {@code millis} is the time of the cluster's clock since the origin. */
  record Run(
      int at, Phase phase, int worker, Pid pid, int message, List<Integer> state, long millis)
      implements Entry {}

  record Ended(int at, int run, Ending ending) implements Entry {}

  record Exited(int at, Pid pid, ExitReason reason) implements Entry {}

  record Sent(int at, int run, Delivery delivery) implements Entry {
    boolean is(Way... ways) {
      return delivery instanceof Post post && List.of(ways).contains(post.way());
    }

    /** Not for a timer. */
    Way way() {
      return ((Post) delivery).way();
    }
  }

  record Replied(int at, int message, List<Integer> state) implements Entry {}

  record Failed(int at, int message, CallFailure failure) implements Entry {}

  record Fired(int at, int run, long dueMillis) implements Entry {}

  /** The key that {@code startJob} has returned. */
  record JobStarted(int at, int message, String key) implements Entry {}

  /** The start of an attempt. */
  record JobRan(int at, int message, String key, String type, NodeId node, int attempt)
      implements Entry {}

  record JobEnded(int at, int ran, boolean hasReturned) implements Entry {}

  /** The attempt was certainly running when its node was killed. */
  record JobCrashed(int at, int ran) implements Entry {}

  record JobGivenUp(int at, int message, String reason) implements Entry {}

  record Cancelled(int at, int run, String key) implements Entry {}

  /** {@code rivals} are the other processes for which the lock was still held. */
  record Locked(int at, int run, String name, long token, List<Pid> rivals) implements Entry {}

  record LostLock(int at, int run) implements Entry {}

  record Claimed(int at, int run, Registration result) implements Entry {}

  record Spawned(int at, int run, Pid child) implements Entry {}

  /** A child of an earlier process was alive when the start {@code run} began. */
  record Survived(int at, int run, Spawned spawned) implements Entry {}

  /** A worker's state after all work has ended. */
  record Result(int at, int worker, List<Integer> state) implements Entry {}

  record Logged(int at, String line) implements Entry {}

  record Violation(int at, String rule, String evidence) implements Entry {}

  private final List<Entry> entries = new ArrayList<>();

  synchronized <E extends Entry> E add(IntFunction<E> create) {
    E entry = create.apply(entries.size());
    entries.add(entry);
    return entry;
  }

  void trouble(int worker, Object what) {
    add(at -> new Trouble(at, worker, what.toString()));
  }

  void expect(boolean holds, String rule, Object... evidence) {
    if (!holds) {
      add(at -> new Violation(at, rule, Arrays.toString(evidence)));
    }
  }

  synchronized Run run(int at) {
    return (Run) entries.get(at);
  }

  synchronized Sent sent(int at) {
    return (Sent) entries.get(at);
  }

  <E extends Entry> List<E> all(Class<E> type) {
    return all(type, _ -> true);
  }

  synchronized <E extends Entry> List<E> all(Class<E> type, Predicate<E> wanted) {
    return entries.stream().filter(type::isInstance).map(type::cast).filter(wanted).toList();
  }

  <E extends Entry> boolean has(Class<E> type, Predicate<E> wanted) {
    return !all(type, wanted).isEmpty();
  }

  List<Run> runsOf(Sent message) {
    return all(Run.class, run -> run.message == message.at);
  }

  /** Whether the worker had no trouble in the rounds of these entries, or between them. */
  boolean isCalm(int worker, Entry first, Entry last) {
    int from = all(Began.class, it -> it.at <= first.at()).getLast().at;
    List<Began> later = all(Began.class, it -> it.at > last.at());
    int to = later.isEmpty() ? Integer.MAX_VALUE : later.getFirst().at;
    return !has(
        Trouble.class,
        it -> from < it.at && it.at < to && (it.worker == NONE || it.worker == worker));
  }

  @Override
  public synchronized String toString() {
    return entries.stream().map(Entry::toString).collect(Collectors.joining("\n"));
  }
}
