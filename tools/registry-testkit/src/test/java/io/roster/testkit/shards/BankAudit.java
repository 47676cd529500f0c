package io.roster.testkit.shards;

import io.roster.node.fleet.internal.mail.Mail;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks what handlers have done, at the moment that the store takes it. */
final class BankAudit {

  private record Timer(int account, String key) {}

  private final long keysKeptMillis;
  private final Set<Integer> applied = new HashSet<>();
  private final Map<String, Long> keyUses = new HashMap<>();

  /** By sender and receiver: the credits that are sent and not handled. */
  private final Map<List<Integer>, Deque<Long>> underWay = new HashMap<>();

  private final Set<Long> letters = new HashSet<>();
  private final Map<Timer, Long> timers = new HashMap<>();
  private final Map<Timer, Long> lastTicks = new HashMap<>();

  BankAudit(long keysKeptMillis) {
    this.keysKeptMillis = keysKeptMillis;
  }

  static void expect(boolean holds, String what, Object subject) {
    if (!holds) {
      throw new AssertionError("expected " + what + ", got: " + subject);
    }
  }

  void onApplied(int call, String key, long millis) {
    expect(applied.add(call), "no call applied twice", call);
    Long before = key.isEmpty() ? null : keyUses.put(key, millis);
    expect(
        before == null || millis - before > keysKeptMillis - Mail.SKEW_MILLIS,
        "no key applied twice while it is remembered",
        key);
  }

  boolean isApplied(int call) {
    return applied.contains(call);
  }

  private Deque<Long> between(int from, int to) {
    return underWay.computeIfAbsent(List.of(from, to), _ -> new ArrayDeque<>());
  }

  void onSent(int from, int to, long credit) {
    between(from, to).add(credit);
  }

  /** The receiver has handled the credit, or keeps it as a dead letter. */
  void onArrived(int from, int to, long credit) {
    Deque<Long> line = between(from, to);
    expect(line.contains(credit), "no credit applied twice", credit);
    expect(line.remove() == credit, "credits in order for each pair", credit);
  }

  void onDeadLetter(int from, int to, long credit) {
    onArrived(from, to, credit);
    letters.add(credit);
  }

  void onRetried(long credit) {
    expect(letters.remove(credit), "no dead letter applied twice", credit);
  }

  /** On a node with a slow clock, {@code firstMillis} can be a time that the timer has handled. */
  void onScheduled(int account, String key, long firstMillis, long periodMillis) {
    var timer = new Timer(account, key);
    if (!timers.containsKey(timer)) {
      lastTicks.remove(timer);
    }
    long due = firstMillis;
    while (due <= lastTicks.getOrDefault(timer, -1L)) {
      due += periodMillis;
    }
    timers.put(timer, due);
  }

  /** The timer continues after this tick. */
  void onRepeated(int account, String key, long tickMillis, long periodMillis) {
    var timer = new Timer(account, key);
    lastTicks.put(timer, tickMillis);
    timers.put(timer, tickMillis + periodMillis);
  }

  /** The timer has fired, or has become a dead letter. */
  void onFired(int account, String key, long dueMillis) {
    var timer = new Timer(account, key);
    Long next = timers.remove(timer);
    expect(next != null && next == dueMillis, "each tick once and in turn", timer);
  }

  void onDeleted(int account) {
    timers.keySet().removeIf(timer -> timer.account == account);
  }

  void checkNothingIsPending() {
    expect(underWay.values().stream().allMatch(Deque::isEmpty), "no lost credit", underWay);
    expect(letters.isEmpty(), "no lost dead letter", letters);
    expect(timers.isEmpty(), "no missed timer", timers);
  }
}
