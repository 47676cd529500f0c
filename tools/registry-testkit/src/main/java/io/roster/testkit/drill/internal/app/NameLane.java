package io.roster.testkit.drill.internal.app;

import com.google.common.collect.Comparators;
import io.roster.core.internal.holder.HolderKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Where the owners of one name ran. A killed or paused node has no owners. Not thread-safe. */
final class NameLane {
  /** Earlier changes are dropped. */
  static final int CHANGES_MAX = 100;

  /** Follows the place of an owner that has outlived its right. */
  static final String ZOMBIE = " (zombie)";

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
  private int failovers;

  /** The places of the owners that the present fault has cut off, until another has taken over. */
  private List<String> cutOff = List.of();

  /** The kind of its code, if the journals report that. Otherwise the censuses are its source. */
  @Nullable HolderKind kind;

  /** Whether it is worth keeping while it has no owner. */
  boolean isNotable;

  NameLane(Duration start) {
    present = new Span(List.of(), start, start);
    longestGap = present;
  }

  void faultBegins(List<String> struck) {
    cutOff = present.nodes.stream().filter(struck::contains).toList();
  }

  void see(List<String> nodes, Duration time) {
    Duration at = Comparators.max(time, present.until);
    if (!cutOff.isEmpty()
        && nodes.stream().anyMatch(it -> !cutOff.contains(it) && !it.endsWith(ZOMBIE))) {
      failovers++;
      cutOff = List.of();
    }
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

  /** In how many faults another node has taken the name from one that was cut off. */
  int failovers() {
    return failovers;
  }

  boolean wasContested() {
    return wasContested;
  }

  List<String> nodes() {
    return present.nodes;
  }

  boolean hasOwner() {
    return !present.nodes.isEmpty();
  }
}
