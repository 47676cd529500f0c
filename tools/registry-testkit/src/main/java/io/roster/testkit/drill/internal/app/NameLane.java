package io.roster.testkit.drill.internal.app;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where the owners of one name ran, by the censuses. A killed or paused node has no owners. Not
 * thread-safe.
 */
final class NameLane {
  /** Earlier changes are dropped. */
  static final int CHANGES_MAX = 100;

  /** {@code nodes} is empty for a time without an owner. */
  record Span(List<String> nodes, Duration from, Duration until) {
    Duration length() {
      return until.minus(from);
    }
  }

  private final List<Span> past = new ArrayList<>(0);
  private Span present;
  private Span longestGap;
  private boolean wasContested;

  NameLane(Duration start) {
    present = new Span(List.of(), start, start);
    longestGap = present;
  }

  void see(List<String> nodes, Duration at) {
    present = new Span(present.nodes, present.from, at);
    if (present.nodes.isEmpty() && present.length().compareTo(longestGap.length()) > 0) {
      longestGap = present;
    }
    if (!nodes.equals(present.nodes)) {
      if (past.size() == CHANGES_MAX) {
        past.removeFirst();
      }
      if (present.length().isPositive()) {
        past.add(present);
      }
      present = new Span(List.copyOf(nodes), at, at);
    }
    wasContested |= nodes.size() > 1;
  }

  List<Span> spans() {
    return Stream.concat(past.stream(), Stream.of(present)).toList();
  }

  /** Its length is zero if the name always had an owner. */
  Span longestGap() {
    return longestGap;
  }

  boolean wasContested() {
    return wasContested;
  }

  boolean hasOwner() {
    return !present.nodes.isEmpty();
  }
}
