package io.roster.bench.names;

import io.roster.bench.Rounds;
import java.util.List;

/** Decides when a warm-up may end. */
final class Steadiness {

  private static final int SPAN = 3;
  private static final double RISE_MAX = 1.03;

  /** A rate can rest on a plateau while the JIT compilers still work through their queues. */
  private static final double COMPILING_MAX = 0.2;

  private Steadiness() {}

  /**
   * One window of a warm-up.
   *
   * @param compiling the time of all JIT compilers, as a share of the window
   */
  record Window(double first, double second, double compiling) {}

  /** Whether the last three windows are no faster than the three before, and compile little. */
  static boolean isSteady(List<Window> windows) {
    int size = windows.size();
    if (size < 2 * SPAN) {
      return false;
    }
    Window before = medians(windows.subList(size - 2 * SPAN, size - SPAN));
    Window last = medians(windows.subList(size - SPAN, size));
    return last.first() <= RISE_MAX * before.first()
        && last.second() <= RISE_MAX * before.second()
        && last.compiling() <= COMPILING_MAX;
  }

  private static Window medians(List<Window> windows) {
    return new Window(
        new Rounds(windows.stream().map(Window::first).toList()).median(),
        new Rounds(windows.stream().map(Window::second).toList()).median(),
        new Rounds(windows.stream().map(Window::compiling).toList()).median());
  }
}
