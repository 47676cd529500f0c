package io.roster.testkit.gossip.report;

import io.roster.core.time.Ticker;
import io.roster.testkit.gossip.Trial;
import io.roster.testkit.gossip.TrialResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs cells on several threads within a time budget. Every cell gets an equal share until it has
 * run all its seeds. Runs that do not fit are skipped.
 *
 * <p>A fixed plan would be too slow for a laptop or too small for a server. The number of seeds
 * therefore depends on the machine, but the result of each seed does not. A started run always
 * finishes, so a sweep can exceed its budget.
 */
public final class SweepRun {

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /** Only one run of this size may be active, to limit memory use. */
  private static final int LARGE = 3_000;

  private final List<Cell> cells;
  private final long firstSeed;
  private final Ticker ticker;
  private final Consumer<String> progress;
  private final Map<Cell, List<TrialResult>> results = new LinkedHashMap<>();
  private final Map<Cell, List<String>> failures = new LinkedHashMap<>();
  private final Map<Cell, Integer> skipped = new LinkedHashMap<>();

  /** This field and the following ones are guarded by {@code this}. */
  private final List<Task> waiting = new ArrayList<>();

  private final RunCosts costs = new RunCosts();
  private long beganNanos;
  private long budgetNanos;
  private boolean isLargeRunning;
  private long reportedNanos;
  private int running;
  private int done;
  private int total;

  private record Task(Cell cell, int index) {

    /** The total work of the cell after this run. Sorting by it gives all cells an equal share. */
    double order() {
      return (index + 1) * cell.nodeSeconds();
    }
  }

  /** One row per cell, and one line per cell with skipped runs. */
  public record Outcome(List<CellResult> rows, List<String> skipped, Duration took) {}

  public SweepRun(List<Cell> cells, long firstSeed, Ticker ticker, Consumer<String> progress) {
    this.cells = List.copyOf(cells);
    this.firstSeed = firstSeed;
    this.ticker = ticker;
    this.progress = progress;
    for (Cell cell : cells) {
      IntStream.range(0, cell.seeds()).forEach(i -> waiting.add(new Task(cell, i)));
    }
  }

  /** A started run always finishes, so the budget can be exceeded. */
  public Outcome run(Duration budget, int threads) throws InterruptedException {
    beganNanos = ticker.nowNanos();
    reportedNanos = beganNanos;
    budgetNanos = budget.toNanos();
    total = waiting.size();
    waiting.sort(Comparator.comparingDouble(Task::order));
    var broken = new ConcurrentLinkedQueue<Throwable>();
    var workers = new ArrayList<Thread>();
    for (int i = 0; i < threads; i++) {
      var worker = Thread.ofPlatform().name("sim-" + i).daemon().unstarted(this::work);
      worker.setUncaughtExceptionHandler((_, e) -> broken.add(e));
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      worker.join();
    }
    if (!broken.isEmpty()) {
      throw new IllegalStateException("a simulation thread failed", broken.peek());
    }
    return outcome();
  }

  private void work() {
    try {
      for (Task task = next(); task != null; task = next()) {
        run(task);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Task task) {
    long from = ticker.nowNanos();
    TrialResult result = null;
    String failed = "";
    try {
      result = new Trial(task.cell().options(), firstSeed + task.index()).run();
    } catch (AssertionError e) {
      failed = String.valueOf(e.getMessage());
    } finally {
      finished(task, result, failed, ticker.nowNanos() - from);
    }
  }

  private synchronized @Nullable Task next() throws InterruptedException {
    while (true) {
      boolean mustWait = false;
      for (var tasks = waiting.iterator(); tasks.hasNext(); ) {
        var task = tasks.next();
        if (!fits(task)) {
          tasks.remove();
          skipped.merge(task.cell(), 1, Integer::sum);
        } else if (isLargeRunning && isLarge(task)) {
          mustWait = true;
        } else {
          tasks.remove();
          running++;
          isLargeRunning |= isLarge(task);
          return task;
        }
      }
      if (!mustWait) {
        return null;
      }
      wait();
    }
  }

  private synchronized void finished(
      Task task, @Nullable TrialResult result, String failed, long nanos) {
    if (result != null) {
      results.computeIfAbsent(task.cell(), _ -> new ArrayList<>()).add(result);
    } else {
      failures.computeIfAbsent(task.cell(), _ -> new ArrayList<>()).add(failed);
    }
    if (isLarge(task)) {
      isLargeRunning = false;
    }
    costs.add(task.cell(), nanos);
    done++;
    running--;
    notifyAll();
    reportProgress(task);
  }

  private void reportProgress(Task task) {
    long now = ticker.nowNanos();
    if (now - reportedNanos >= PROGRESS_INTERVAL.toNanos() || (waiting.isEmpty() && running == 0)) {
      reportedNanos = now;
      progress.accept(
          "%s of %s, %d of %d runs: %s"
              .formatted(
                  clock(now - beganNanos), clock(budgetNanos), done, total, task.cell().title()));
    }
  }

  private boolean fits(Task task) {
    double left = budgetNanos - (double) (ticker.nowNanos() - beganNanos);
    return costs.nanos(task.cell()) <= left;
  }

  private synchronized Outcome outcome() {
    var rows = new ArrayList<CellResult>();
    var missing = new ArrayList<String>();
    for (Cell cell : cells) {
      var runs =
          results.getOrDefault(cell, List.of()).stream()
              .sorted(Comparator.comparingLong(TrialResult::seed))
              .toList();
      rows.add(new CellResult(cell, runs, List.copyOf(failures.getOrDefault(cell, List.of()))));
      int out = skipped.getOrDefault(cell, 0);
      if (out > 0) {
        missing.add("%s: %d of %d seeds".formatted(cell.title(), out, cell.seeds()));
      }
    }
    return new Outcome(
        List.copyOf(rows), List.copyOf(missing), Duration.ofNanos(ticker.nowNanos() - beganNanos));
  }

  private static boolean isLarge(Task task) {
    return task.cell().options().nodes() >= LARGE;
  }

  private static String clock(long nanos) {
    long seconds = nanos / 1_000_000_000;
    return "%d:%02d".formatted(seconds / 60, seconds % 60);
  }
}
