package io.roster.bench.growth;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import io.roster.bench.growth.GrowthTable.Row;
import io.roster.bench.growth.GrowthTable.Section;
import io.roster.bench.load.Requests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The child JVM that measures rows on one cluster. */
public final class GrowthJvm {
  private final GrowthCluster cluster;
  private final long seed;
  private final long enoughMillis;

  /** Work that has neither finished nor been cleaned up, and would disturb the next row. */
  private final AtomicInteger unfinished = new AtomicInteger();

  private @Nullable Section prepared;
  private @Nullable GrowthTrial given;

  private GrowthJvm(GrowthCluster cluster, long seed, long enoughMillis) {
    this.cluster = cluster;
    this.seed = seed;
    this.enoughMillis = enoughMillis;
  }

  /**
   * The arguments are a folder, whether there are voters, the store, the seed, the milliseconds for
   * which to repeat a row, and the seconds after which a row fails.
   */
  public static void main(String[] args) throws Exception {
    var cluster =
        new GrowthCluster(
            Path.of(args[0]), Boolean.parseBoolean(args[1]), GrowthTable.Store.valueOf(args[2]));
    Spent.awaitRest(Duration.ofMillis(500));
    var jvm = new GrowthJvm(cluster, Long.parseLong(args[3]), Long.parseLong(args[4]));
    var requests = new Requests();
    requests.onList("measure", row -> jvm.within(Long.parseLong(args[5]), () -> jvm.measure(row)));
    requests.on("unfinished", _ -> jvm.unfinished.get());
    requests.serve(cluster.linkAddress());
  }

  private double[] within(long seconds, Callable<double[]> work) throws Exception {
    var task = new FutureTask<>(work);
    Thread thread = Thread.ofPlatform().daemon().name("growth").start(task);
    try {
      return task.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } catch (TimeoutException _) {
      unfinished.incrementAndGet();
      var late = new TimeoutException("no result within " + seconds + " s");
      late.setStackTrace(thread.getStackTrace());
      throw late;
    }
  }

  /** The request has the indexes of a section and of its row, the size, and whether to warm up. */
  private double[] measure(String request) throws Exception {
    List<String> words = Splitter.on(' ').splitToList(request);
    Section section = GrowthTable.SECTIONS.get(Integer.parseInt(words.get(0)));
    Row row = section.rows().get(Integer.parseInt(words.get(1)));
    GrowthTrial preparation = prepare(section, Integer.parseInt(words.get(2)));
    if (Boolean.parseBoolean(words.get(3)) && enoughMillis > 0) {
      var _ = repeat(row, preparation);
    }
    Spent.awaitRest(Duration.ofMillis(20));
    Spent usage = repeat(row, preparation);
    return new double[] {usage.cpuMillis(), usage.allocatedBytes()};
  }

  private GrowthTrial prepare(Section section, int size) throws Exception {
    if (given == null || given.size != size || !section.equals(prepared)) {
      unfinished.incrementAndGet();
      if (given != null) {
        given.close();
      }
      prepared = section;
      given = new GrowthTrial(cluster, size, new Random(seed), null);
      section.given().run(given);
      unfinished.decrementAndGet();
    }
    return given;
  }

  /** Returns the median of the runs. A short row runs three times, to outvote one disturbance. */
  private Spent repeat(Row row, GrowthTrial preparation) throws Exception {
    var clock = Stopwatch.createStarted();
    var runs = new ArrayList<Spent>();
    do {
      var trial =
          new GrowthTrial(
              cluster, preparation.size, new Random(seed + 1 + runs.size()), preparation);
      unfinished.incrementAndGet();
      try {
        runs.add(trial.measure(row.work()));
      } finally {
        trial.close();
        unfinished.decrementAndGet();
      }
    } while (clock.elapsed().toMillis() < (runs.size() < 3 ? 3 : 1) * enoughMillis);
    return Spent.median(runs);
  }
}
