package io.roster.testkit.drill.partition;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Checks the reports of the traffic agents. Thread-safe. */
final class TrafficChecker {

  private record LockHold(int node, long token, long fromNanos, long toNanos) {}

  /** An operation of {@code node} that involves {@code peer}. */
  private record Activity(int node, String kind, int peer) {
    @Override
    public String toString() {
      return "n" + node + " " + kind + (peer == node ? "" : " n" + peer);
    }
  }

  private final Split split;
  private final Multiset<String> counts = HashMultiset.create();
  private final Multiset<Activity> succeeded = HashMultiset.create();
  private final Map<Activity, Long> lastHeard = new HashMap<>();
  private final Set<String> granted = new HashSet<>();
  private final List<LockHold> holds = new ArrayList<>();
  private final Map<Integer, AgentLine> states = new TreeMap<>();
  private final List<String> faults = new ArrayList<>();

  TrafficChecker(Split split) {
    this.split = split;
  }

  synchronized void on(int node, AgentLine line) {
    String kind = line.word(0);
    counts.add(kind);
    switch (kind) {
      case "called" -> succeeded.add(activity(node, "calls", line));
      case "granted", "denied" -> {
        succeeded.add(new Activity(node, "registers", node));
        if (kind.equals("granted") && !granted.add(line.word(1)) && split.sides().size() == 1) {
          faults.add("name %s was granted twice".formatted(line.word(1)));
        }
      }
      case "locked" -> {
        succeeded.add(new Activity(node, "locks", node));
        holds.add(new LockHold(node, line.longNumber(1), line.longNumber(2), line.longNumber(3)));
      }
      case "heard" -> heard(activity(node, "hears", line), line.longNumber(2));
      case "down" -> lastHeard.remove(activity(node, "hears", line));
      case "wrong" ->
          faults.add("n%d got a wrong reply or event about %s".formatted(node, line.word(1)));
      case "state" -> states.put(node, line);
      default -> {}
    }
  }

  private void heard(Activity subscription, long number) {
    succeeded.add(subscription);
    Long last = lastHeard.put(subscription, number);
    if (last != null && number != last + 1) {
      faults.add(
          "%s: publication %d followed %d on one link".formatted(subscription, number, last));
    }
  }

  synchronized void beginPhase() {
    succeeded.clear();
  }

  /**
   * The operations that succeeded fewer than {@code times} times in this phase. During a cut, only
   * those within a side count, and locks only on the side with the majority.
   */
  synchronized List<String> notWorking(boolean isCut, int times) {
    var expected = new ArrayList<Activity>();
    Optional<Integer> lockingSide = lockingSide(times);
    for (int node = 1; node <= split.nodes(); node++) {
      expected.add(new Activity(node, "registers", node));
      if (!isCut || lockingSide.equals(Optional.of(split.sideOf(node)))) {
        expected.add(new Activity(node, "locks", node));
      }
      for (int peer = 1; peer <= split.nodes(); peer++) {
        if (!isCut || split.sideOf(node) == split.sideOf(peer)) {
          expected.add(new Activity(node, "calls", peer));
          expected.add(new Activity(node, "hears", peer));
        }
      }
    }
    return expected.stream()
        .filter(activity -> succeeded.count(activity) < times)
        .map(Activity::toString)
        .toList();
  }

  /** One of two sides has most of the majority list. Of more sides, none may have that. */
  private Optional<Integer> lockingSide(int times) {
    ToIntFunction<Integer> locks = node -> succeeded.count(new Activity(node, "locks", node));
    return IntStream.rangeClosed(1, split.nodes())
        .boxed()
        .max(Comparator.comparingInt(locks))
        .filter(node -> split.sides().size() <= 2 || locks.applyAsInt(node) >= times)
        .map(split::sideOf);
  }

  /** The inconsistencies in the nodes' latest states, after the traffic has stopped. */
  synchronized List<String> disagreements() {
    if (states.size() < split.nodes()) {
      return List.of("not every node has reported its state");
    }
    Multiset<String> owners = HashMultiset.create();
    Multiset<String> members = HashMultiset.create();
    for (var state : states.values()) {
      owners.addAll(words(state, 1));
      members.addAll(words(state, 3));
    }
    var wrong = new ArrayList<String>();
    if (owners.size() != granted.size()) {
      wrong.add(
          "%d names were granted and have %d live owners".formatted(granted.size(), owners.size()));
    }
    states.forEach(
        (node, state) -> {
          if (!words(state, 2).equals(owners)) {
            wrong.add("n%d lists other owners than the live ones".formatted(node));
          }
          if (!words(state, 4).equals(members) || !words(state, 5).equals(members)) {
            wrong.add("n%d or its monitor lists other members than have joined".formatted(node));
          }
          if (state.number(6) != 0) {
            wrong.add("n%d lists a lock that was released".formatted(node));
          }
        });
    return wrong;
  }

  /** The violations during the whole drill. */
  synchronized List<String> faults() {
    var all = new ArrayList<>(faults);
    holds.sort(Comparator.comparingLong(LockHold::fromNanos));
    for (int i = 1; i < holds.size(); i++) {
      LockHold last = holds.get(i - 1);
      LockHold next = holds.get(i);
      if (next.fromNanos < last.toNanos || next.token <= last.token) {
        all.add(
            "expected one holder of the lock at a time and growing tokens, got: %s, %s"
                .formatted(last, next));
      }
    }
    return all;
  }

  /** Operation counts by JSON key. */
  synchronized Map<String, Long> counts() {
    var figures = new LinkedHashMap<String, Long>();
    figures.put("calls", (long) counts.count("called"));
    figures.put("callsFailed", (long) counts.count("failed"));
    figures.put("races", (long) granted.size());
    figures.put("joins", (long) counts.count("joined"));
    figures.put("locks", (long) holds.size());
    figures.put("deliveries", (long) counts.count("heard"));
    return figures;
  }

  private static Activity activity(int node, String kind, AgentLine line) {
    return new Activity(node, kind, NetnsHosts.number(line.word(1)));
  }

  private static Multiset<String> words(AgentLine line, int index) {
    return HashMultiset.create(Splitter.on(' ').omitEmptyStrings().split(line.word(index)));
  }
}
