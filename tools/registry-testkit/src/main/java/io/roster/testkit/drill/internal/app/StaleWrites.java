package io.roster.testkit.drill.internal.app;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeRangeSet;
import io.roster.core.internal.holder.HolderKind;
import io.roster.testkit.drill.internal.app.AppJournals.Jvm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds an owner's work that goes on after the owner has ended, such as a task that a leader has
 * scheduled and never cancelled. It does no I/O and reads no clock. Not thread-safe.
 *
 * <p>No thread tells whose work such a task is. So it is inferred from when each stack writes to a
 * file or socket. A stack does the work of a <i>role</i>, such as the leaders of one class, if it
 * has begun to write in each JVM only while that had the role, and has waited for that in the
 * successor's. It is stale if it writes on in one JVM after a loss, while it writes in the
 * successor's too.
 */
final class StaleWrites {
  /** Further writes are ignored. A JVM reports each stack four times a second at most. */
  static final int WRITES_MAX = 2_000_000;

  /** A write so soon after the owner's end may be its last one, or its cleaning up. */
  static final Duration MARGIN = Duration.ofSeconds(2);

  /** The successor's JVM must have been watched for so long without such a write. */
  static final Duration SILENCE_MIN = Duration.ofSeconds(3);

  private static final int MISSED_MIN = 3;

  /** The clock of the Flight Recorder differs a little from that of the journal. */
  private static final Duration CLOCK_ERROR = Duration.ofMillis(250);

  /** The work of further roles is not judged. */
  static final int ROLES_MAX = 100;

  /** The holders with the same kind and class. Any of them may be the one that writes. */
  private record Role(HolderKind kind, String type) {
    static Role of(HolderRun run) {
      String code = run.code;
      return new Role(
          run.kind,
          switch (run.kind) {
            case LEADER -> code;
            case LOCK, LEASE_LOCK -> code.replaceFirst("(\\$.*|\\.[^.]*\\(.*)", "");
            case PROCESS -> code.replaceFirst("^(lambda|class) in ", "").replaceFirst(" .*", "");
          });
    }

    /** The timers of a library also begin with their first use, and rightly go on. */
    boolean isNear(String stack) {
      return stack.lines().map(it -> it.replaceFirst("\\.[^.]*$", "")).anyMatch(this::isNearClass);
    }

    /** Only the simple name of a process's class is known. */
    private boolean isNearClass(String other) {
      return kind == HolderKind.PROCESS
          ? Splitter.onPattern("[.$]").splitToList(other).contains(type)
          : root(other).equals(root(type));
    }

    /** Such as {@code com.example}. */
    private static List<String> root(String className) {
      List<String> parts = Splitter.on('.').splitToList(className);
      return parts.subList(0, Math.min(2, parts.size() - 1));
    }
  }

  /** When one JVM had a role, and the ends of its runs, with their holders. */
  private static final class Tenures {
    final RangeSet<Duration> held = TreeRangeSet.create();
    final NavigableMap<Duration, String> losses = new TreeMap<>();

    Duration ageAt(Duration at) {
      Range<Duration> range = held.rangeContaining(at);
      return range == null ? Duration.ZERO : at.minus(range.lowerEndpoint());
    }

    boolean had(Duration at, Duration margin) {
      return held.intersects(Range.closed(at.minus(margin), at.plus(CLOCK_ERROR)));
    }
  }

  private record Place(Jvm jvm, long id) {}

  private final Table<Role, Jvm, Tenures> tenures = HashBasedTable.create();
  private final Map<Jvm, Duration> watchedSince = new HashMap<>();
  private final Map<Place, String> stacks = new HashMap<>();
  private final Map<String, Map<Jvm, NavigableSet<Duration>>> writes = new LinkedHashMap<>();
  private int count;

  void watches(Jvm jvm, Duration at) {
    watchedSince.putIfAbsent(jvm, at);
  }

  /** {@code stack} is empty if the place has written before. */
  void wrote(Jvm jvm, long id, String stack, Duration at) {
    if (!stack.isEmpty()) {
      stacks.put(new Place(jvm, id), stack);
    }
    String known = stacks.get(new Place(jvm, id));
    if (known != null && count < WRITES_MAX) {
      count++;
      writes
          .computeIfAbsent(known, _ -> new LinkedHashMap<>())
          .computeIfAbsent(jvm, _ -> new TreeSet<>())
          .add(at);
    }
  }

  void ran(HolderRun run, Duration until) {
    Role role = Role.of(run);
    if (run.code.isEmpty()
        || (!tenures.containsRow(role) && tenures.rowMap().size() == ROLES_MAX)) {
      return;
    }
    Tenures own = tenures.row(role).computeIfAbsent(run.jvm, _ -> new Tenures());
    own.held.add(Range.closed(run.since, until.plus(CLOCK_ERROR)));
    // Code may well take a lock only to choose a job, and then do that without it.
    boolean mustStop =
        run.wasStruck || run.kind == HolderKind.LEADER || run.kind == HolderKind.PROCESS;
    if (mustStop && !run.tokens.isEmpty() && own.losses.size() < RunLedger.OVERLAPS_MAX) {
      own.losses.put(until, run.subject());
    }
  }

  /** One warning for each stale stack, which follows its first line. */
  List<String> warnings() {
    var found = new ArrayList<String>();
    writes.forEach(
        (stack, byJvm) ->
            judge(stack, byJvm)
                .ifPresent(it -> found.add(it + "\n" + stack.indent(2).stripTrailing())));
    return found;
  }

  /**
   * Several roles can move between the same nodes at the same time. So a stack is in order if it
   * keeps to any of its roles, and otherwise belongs to the one that it has followed most closely.
   */
  private Optional<String> judge(String stack, Map<Jvm, NavigableSet<Duration>> byJvm) {
    var roles = Maps.filterValues(tenures.rowMap(), role -> isWorkOf(role, byJvm));
    if (roles.values().stream().anyMatch(role -> findStale(role, byJvm).isEmpty())) {
      return Optional.empty();
    }
    return roles.entrySet().stream()
        .filter(it -> it.getKey().isNear(stack))
        .map(Map.Entry::getValue)
        .min(Comparator.comparing(role -> delay(role, byJvm)))
        .flatMap(role -> findStale(role, byJvm));
  }

  private boolean isWorkOf(Map<Jvm, Tenures> role, Map<Jvm, NavigableSet<Duration>> byJvm) {
    return byJvm.keySet().stream()
            .allMatch(
                jvm -> of(role, jvm).had(requireNonNull(byJvm.get(jvm)).first(), Duration.ZERO))
        && byJvm.entrySet().stream()
            .anyMatch(
                next ->
                    byJvm.values().stream()
                        .anyMatch(
                            former ->
                                hasWaited(next.getKey(), role, next.getValue().first(), former)));
  }

  /** The longest time from a JVM's role to its first write. */
  private static Duration delay(Map<Jvm, Tenures> role, Map<Jvm, NavigableSet<Duration>> byJvm) {
    return byJvm.entrySet().stream()
        .map(it -> of(role, it.getKey()).ageAt(it.getValue().first()))
        .reduce(Duration.ZERO, Comparators::max);
  }

  private static Optional<String> findStale(
      Map<Jvm, Tenures> role, Map<Jvm, NavigableSet<Duration>> byJvm) {
    for (var former : byJvm.entrySet()) {
      Tenures own = of(role, former.getKey());
      var stale = new TreeSet<>(former.getValue());
      stale.removeIf(at -> own.had(at, MARGIN) || own.losses.floorKey(at) == null);
      for (var next : byJvm.entrySet()) {
        if (stale.size() >= 2
            && !next.getKey().equals(former.getKey())
            && !next.getValue().subSet(stale.first(), true, stale.last(), true).isEmpty()) {
          Map.Entry<Duration, String> loss = requireNonNull(own.losses.floorEntry(stale.first()));
          return Optional.of(
              ("work outlived its owner: %s ended at %s, but this code went on writing there until %s,"
                      + " and also wrote for the successor on %s."
                      + " Before an owner returns, it must stop the tasks and threads that it has started, and reset its flags."
                      + " Start a helper that should outlast it with the node instead")
                  .formatted(
                      loss.getValue(),
                      AppClock.text(loss.getKey()),
                      AppClock.text(stale.last()),
                      next.getKey().place()));
        }
      }
    }
    return Optional.empty();
  }

  private static Tenures of(Map<Jvm, Tenures> role, Jvm jvm) {
    return role.getOrDefault(jvm, new Tenures());
  }

  /**
   * Whether the JVM lacked the role and stayed silent, while the same stack wrote several times
   * elsewhere. Otherwise it may be a job of all nodes, whose first run fell into a role by chance.
   */
  private boolean hasWaited(
      Jvm jvm, Map<Jvm, Tenures> role, Duration first, NavigableSet<Duration> elsewhere) {
    Duration since = watchedSince.getOrDefault(jvm, first);
    Tenures own = of(role, jvm);
    return first.minus(since).compareTo(SILENCE_MIN) >= 0
        && elsewhere.subSet(since, first).stream().filter(at -> !own.had(at, MARGIN)).count()
            >= MISSED_MIN;
  }
}
