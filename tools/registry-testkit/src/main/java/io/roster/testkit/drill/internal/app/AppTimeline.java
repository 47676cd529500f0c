package io.roster.testkit.drill.internal.app;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.roster.core.internal.holder.HolderKind;
import io.roster.node.admin.internal.probe.NodeProbe.Owner;
import io.roster.node.names.claim.Claim;
import io.roster.testkit.report.Chart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What happened when, to each node and to each name. Not thread-safe. */
final class AppTimeline {
  static final int LANES_MAX = 40;

  /** A name of {@code --keep} with its longest time without an owner. */
  record Gap(String name, NameLane.Span span, int failovers) {}

  /** At most one point for each census, node and kind of event. */
  private final Chart chart =
      new Chart(Chart.Scale.VALUE.axis("time of day"), Chart.Scale.CATEGORY.axis(""));

  private final List<String> keep;
  private final Map<String, NameLane> lanes = new HashMap<>();
  private final Map<String, Set<String>> members = new HashMap<>();
  private final Map<String, Set<Map.Entry<String, Owner>>> owned = new HashMap<>();

  AppTimeline(List<String> keep) {
    this.keep = keep;
  }

  /** Each fault and each heal needs a label of its own. */
  void mark(String label, Duration at) {
    chart.mark(label, at.toMillis() / 1e3);
  }

  void faultBegins(AppFault fault) {
    lanes.values().forEach(lane -> lane.faultBegins(fault.nodes()));
  }

  /** From now on, only the journals say where the owners of this name run. */
  void add(String name, HolderRun changed, List<HolderRun> running, Duration at) {
    NameLane lane = lanes.computeIfAbsent(name, _ -> new NameLane(at));
    lane.kind = changed.kind;
    lane.see(
        running.stream()
            .map(it -> it.jvm.place() + (it.stack.isEmpty() ? "" : NameLane.ZOMBIE))
            .toList(),
        at);
    lane.isNotable |= changed.wasStruck || lane.wasContested() || changed.kind == HolderKind.LEADER;
    // A load may take any number of locks and names for a moment each.
    if (!lane.hasOwner() && !lane.isNotable) {
      lanes.remove(name);
    }
  }

  void add(AppCensus census) {
    SetMultimap<String, String> owners = LinkedHashMultimap.create();
    census
        .views()
        .forEach(
            (node, view) -> {
              Consumer<String> point =
                  series -> chart.add(series, census.at().toMillis() / 1e3, node);
              var own = Maps.filterValues(view.names(), Owner::runsHere).entrySet();
              changes(
                      members.put(node, view.status().members()),
                      view.status().members(),
                      "peer up",
                      "peer down")
                  .forEach(point);
              changes(owned.put(node, own), own, "granted", "ended").forEach(point);
              own.forEach(
                  it ->
                      owners.put(
                          it.getKey(), it.getValue().isLease() ? it.getValue().place() : node));
            });
    owners.keySet().forEach(name -> lanes.computeIfAbsent(name, _ -> new NameLane(census.at())));
    lanes.forEach(
        (name, lane) -> {
          lane.isNotable |= owners.containsKey(name);
          lane.see(lane.kind == null ? List.copyOf(owners.get(name)) : lane.nodes(), census.at());
        });
    if (chart.marks().isEmpty()) {
      lanes.values().removeIf(lane -> !lane.hasOwner()); // no fault has ended them
    }
  }

  private static <T> List<String> changes(
      @Nullable Set<T> before, Set<T> now, String more, String fewer) {
    var changes = new ArrayList<String>();
    if (before == null ? !now.isEmpty() : !before.containsAll(now)) {
      changes.add(more);
    }
    if (before != null && !now.containsAll(before)) {
      changes.add(fewer);
    }
    return changes;
  }

  /** The longest time without an owner of each name of {@code --keep}, longest first. */
  List<Gap> gaps() {
    return lanes.entrySet().stream()
        .filter(it -> isKept(it.getKey()))
        .map(it -> new Gap(it.getKey(), it.getValue().longestGap(), it.getValue().failovers()))
        .sorted(
            Comparator.comparing((Gap it) -> it.span().length())
                .reversed()
                .thenComparing(Gap::name))
        .toList();
  }

  /** The elections and the names of {@code --keep} that no other node has ever taken over. */
  List<String> withoutFailover() {
    return lanes.entrySet().stream()
        .filter(it -> isKept(it.getKey()) || it.getValue().kind == HolderKind.LEADER)
        .filter(it -> it.getValue().failovers() == 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * The names that have had no owner or several, and those in {@code contested}. Each point has the
   * end of its span as a third value.
   */
  Chart lanes(Set<String> contested) {
    var drawn = new Chart(chart.x(), chart.y(), new TreeMap<>(), chart.marks());
    Predicate<Map.Entry<String, NameLane>> isContested =
        it -> it.getValue().wasContested() || contested.contains(it.getKey());
    lanes.entrySet().stream()
        .filter(
            isContested.or(
                it ->
                    !it.getValue().hasOwner() || it.getValue().longestGap().length().isPositive()))
        .sorted(
            Comparator.comparing((Map.Entry<String, NameLane> it) -> !isKept(it.getKey()))
                .thenComparing(it -> it.getValue().hasOwner())
                .thenComparing(it -> !isContested.test(it))
                .thenComparing(Map.Entry::getKey))
        .limit(LANES_MAX)
        .forEach(it -> it.getValue().spans().forEach(span -> draw(drawn, it.getKey(), span)));
    return drawn;
  }

  private static void draw(Chart chart, String name, NameLane.Span span) {
    for (String owner : span.nodes().isEmpty() ? List.of("no owner") : span.nodes()) {
      chart
          .series()
          .computeIfAbsent(owner, _ -> new ArrayList<>())
          .add(List.of(span.from().toMillis() / 1e3, name, span.until().toMillis() / 1e3));
    }
  }

  private boolean isKept(String name) {
    return !name.startsWith(Claim.LOCK_PREFIX) && keep.stream().anyMatch(name::startsWith);
  }

  Chart chart() {
    return chart;
  }
}
