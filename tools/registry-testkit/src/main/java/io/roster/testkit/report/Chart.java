package io.roster.testkit.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The data of one chart, which {@code charts.js} draws. Two numeric axes give lines, categories on
 * the x axis give bars, and categories on the y axis give a timeline.
 *
 * <p>The page embeds ECharts, so a report is one file that works offline. uPlot is smaller, but has
 * no category axis.
 */
public record Chart(
    Axis x, Axis y, Map<String, List<List<Object>>> series, Map<String, Double> marks) {

  /** The axis types of ECharts. */
  public enum Scale {
    VALUE,
    LOG,
    CATEGORY;

    public Axis axis(String name) {
      return new Axis(name, this);
    }
  }

  public record Axis(String name, Scale scale) {}

  public Chart(Axis x, Axis y) {
    this(x, y, new LinkedHashMap<>(), new LinkedHashMap<>());
  }

  /** Adds a point to a series. A coordinate is a number or the name of a category. */
  public void add(String name, Object x, Object y) {
    series.computeIfAbsent(name, _ -> new ArrayList<>()).add(List.of(round(x), round(y)));
  }

  /** Adds a labelled line: at a time in a timeline, otherwise at a y value. */
  public Chart mark(String label, double value) {
    marks.put(label, value);
    return this;
  }

  private static Object round(Object value) {
    return value instanceof Double number ? Math.round(number * 1e3) / 1e3 : value;
  }
}
