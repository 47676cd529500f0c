package io.roster.testkit.drill;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.testkit.agent.AgentLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Judges what the traffic agents of all nodes report. Thread-safe. */
final class TrafficChecker {

  private record Tenure(int node, long token, long fromNanos, long toNanos) {}

  /** Something that succeeds on {@code node}, with {@code peer} at the other end. */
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
  private final List<Tenure> tenures = new ArrayList<>();
  private final Map<Integer, AgentLine> states = new TreeMap<>();
  private final List<String> faults = new ArrayList<>();

  /** For nodes of which those on one side of {@code split} stay connected. */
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
        tenures.add(new Tenure(node, number(line, 1), number(line, 2), number(line, 3)));
      }
      case "heard" -> heard(activity(node, "hears", line), number(line, 2));
      case "down" -> lastHeard.remove(activity(node, "hears", line));
      case "wrong" ->
          faults.add("n%d got a wrong answer or event about %s".formatted(node, line.word(1)));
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

  /** Forgets what has succeeded so far. */
  synchronized void beginPhase() {
    succeeded.clear();
  }

  /**
   * What has not succeeded {@code times} in this phase: among all nodes, or while the network
   * {@code isCut} within each side.
   */
  synchronized List<String> notWorking(boolean isCut, int times) {
    var expected = new ArrayList<Activity>();
    for (int node = 1; node <= split.nodes(); node++) {
      expected.add(new Activity(node, "registers", node));
      expected.add(new Activity(node, "locks", node));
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

  /** What is wrong with the latest states of the nodes, which should be at rest. */
  synchronized List<String> disagreements() {
    if (states.size() < split.nodes()) {
      return List.of("not every node has reported its state");
    }
    Multiset<String> owners = HashMultiset.create();
    Multiset<String> members = HashMultiset.create();
    states
        .values()
        .forEach(
            state -> {
              owners.addAll(words(state, 1));
              members.addAll(words(state, 3));
            });
    var wrong = new ArrayList<String>();
    if (owners.size() != granted.size()) {
      wrong.add(
          "%d names were granted and have %d living owners"
              .formatted(granted.size(), owners.size()));
    }
    states.forEach(
        (node, state) -> {
          if (!words(state, 2).equals(owners)) {
            wrong.add("n%d lists other owners than those that live".formatted(node));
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

  /** The rules that were broken at any time. */
  synchronized List<String> faults() {
    var all = new ArrayList<>(faults);
    var lastOfSide = new HashMap<Integer, Tenure>();
    tenures.sort(Comparator.comparingLong(Tenure::fromNanos));
    for (Tenure next : tenures) {
      Tenure last = lastOfSide.put(split.sideOf(next.node), next);
      if (last != null && (next.fromNanos < last.toNanos || next.token <= last.token)) {
        all.add(
            "expected one holder of the lock at a time and growing tokens, got: %s, %s"
                .formatted(last, next));
      }
    }
    return all;
  }

  /** How much was done, by the keys of the verdict. */
  synchronized Map<String, Long> counts() {
    var figures = new LinkedHashMap<String, Long>();
    figures.put("calls", (long) counts.count("called"));
    figures.put("callsFailed", (long) counts.count("failed"));
    figures.put("races", (long) granted.size());
    figures.put("joins", (long) counts.count("joined"));
    figures.put("locks", (long) tenures.size());
    figures.put("deliveries", (long) counts.count("heard"));
    return figures;
  }

  private static Activity activity(int node, String kind, AgentLine line) {
    return new Activity(node, kind, NodeLaunches.number(line.word(1)));
  }

  private static long number(AgentLine line, int index) {
    return Long.parseLong(line.word(index));
  }

  private static Multiset<String> words(AgentLine line, int index) {
    return HashMultiset.create(Splitter.on(' ').omitEmptyStrings().split(line.word(index)));
  }
}
