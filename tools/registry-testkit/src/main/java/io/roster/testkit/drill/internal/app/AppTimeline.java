package io.roster.testkit.drill.internal.app;

import com.google.common.collect.Maps;
import io.roster.testkit.report.Chart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The chart of the report: at most one point for each census, node and kind of event. */
final class AppTimeline {
  private final Chart chart =
      new Chart(Chart.Scale.VALUE.axis("seconds"), Chart.Scale.CATEGORY.axis(""));
  private final Map<String, Set<String>> members = new HashMap<>();
  private final Map<String, Set<Map.Entry<String, AppCensus.Owner>>> owned = new HashMap<>();

  void mark(String label, Duration at) {
    chart.mark(label, at.toMillis() / 1e3);
  }

  void add(AppCensus census) {
    census
        .views()
        .forEach(
            (node, view) -> {
              Consumer<String> point =
                  series -> chart.add(series, census.at().toMillis() / 1e3, node);
              var own = Maps.filterValues(view.names(), AppCensus.Owner::runsHere).entrySet();
              changes(members.put(node, view.members()), view.members(), "peer up", "peer down")
                  .forEach(point);
              changes(owned.put(node, own), own, "granted", "ended").forEach(point);
            });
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

  Chart chart() {
    return chart;
  }
}
