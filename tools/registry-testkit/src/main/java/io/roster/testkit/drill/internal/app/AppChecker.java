package io.roster.testkit.drill.internal.app;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges a series of censuses. It does no I/O and reads no clock. Not thread-safe.
 *
 * <p>The load goes on, so the nodes may never be equal at one instant. The checker therefore waits
 * until the cluster is whole and has its kept names, and notes the names on which the nodes differ
 * then. The cluster has recovered when they have agreed on each of these once.
 */
final class AppChecker {
  static final int NAMES_MAX = 500_000;

  /** A node that has just resumed still lists the members and owners from before its pause. */
  static final Duration STEADY = Duration.ofSeconds(2);

  static final int EXAMPLES_MAX = 3;

  /** A name that no node lists now. It was last on {@code node}, and went in {@code round}. */
  record Lost(String name, String node, int round, boolean isKept) {}

  private final List<String> keep;
  private final Set<String> unmatched;
  private final Map<String, Lost> lost = new TreeMap<>();
  private AppCensus last = new AppCensus(Duration.ZERO, Map.of());
  private int round;
  private @Nullable Duration steadySince;
  private @Nullable Set<String> disputed;

  AppChecker(List<String> keep) {
    this.keep = keep;
    unmatched = new TreeSet<>(keep);
  }

  void faultBegins() {
    // A prefix whose names have all ended by now would pass without a test.
    if (round++ == 0) {
      unmatched.addAll(keep);
      match(last.names());
    }
  }

  /** Earlier censuses no longer count towards a recovery. */
  void expectRecovery() {
    steadySince = null;
    disputed = null;
  }

  void add(AppCensus census) {
    Set<String> names = census.names();
    lost.keySet().removeIf(names::contains);
    for (AppCensus.View view : last.views().values()) {
      view.names()
          .forEach(
              (name, owner) -> {
                // A name that ends before the first fault was not lost to one.
                if (round > 0 && !names.contains(name)) {
                  lost.put(
                      name,
                      new Lost(
                          name, owner.place(), round, keep.stream().anyMatch(name::startsWith)));
                }
              });
    }
    if (names.size() + lost.size() > NAMES_MAX) {
      throw new IllegalStateException(
          "expected at most %d present and lost names, got: %d"
              .formatted(NAMES_MAX, names.size() + lost.size()));
    }
    match(names);
    last = census;

    if (!census.obstacles().isEmpty() || !missing().isEmpty()) {
      expectRecovery();
    } else if (steadySince == null) {
      steadySince = census.at();
    } else if (census.at().minus(steadySince).compareTo(STEADY) >= 0) {
      disputed = disputed == null ? new HashSet<>(names) : disputed;
      disputed.removeIf(census::agreesOn);
    }
  }

  /** Why the cluster has not recovered. Empty if it has. */
  List<String> problems() {
    var problems = new ArrayList<>(last.obstacles());
    problems.addAll(last.downSupervisors());
    if (!missing().isEmpty()) {
      problems.add(listed(missing(), "of --keep did not return", name -> name));
    }
    if (disputed != null && !disputed.isEmpty()) {
      problems.add(listed(disputed, "without one living owner on all nodes", last::describe));
    }
    if (disputed == null && problems.isEmpty()) {
      problems.add("the members and kept names have not lasted for " + STEADY.toSeconds() + " s");
    }
    return problems;
  }

  /** The prefixes that no name has had. */
  List<String> unmatched() {
    return List.copyOf(unmatched);
  }

  List<Lost> lost() {
    return List.copyOf(lost.values());
  }

  int names() {
    return last.names().size();
  }

  private void match(Set<String> names) {
    unmatched.removeIf(prefix -> names.stream().anyMatch(name -> name.startsWith(prefix)));
  }

  private List<String> missing() {
    return lost.values().stream().filter(Lost::isKept).map(Lost::name).toList();
  }

  private static String listed(Collection<String> names, String what, UnaryOperator<String> text) {
    return "%d name%s %s: %s"
        .formatted(names.size(), names.size() == 1 ? "" : "s", what, examples(names, text));
  }

  static String examples(Collection<String> names, UnaryOperator<String> text) {
    return names.stream().sorted().limit(EXAMPLES_MAX).map(text).collect(Collectors.joining(", "))
        + (names.size() > EXAMPLES_MAX ? ", …" : "");
  }
}
