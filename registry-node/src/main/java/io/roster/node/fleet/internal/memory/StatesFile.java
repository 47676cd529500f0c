package io.roster.node.fleet.internal.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.DiskTask;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.fleet.internal.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The number of states in the memory store, in a node's data directory. A node that finds another
 * store after its start thus knows that states are missing. Thread-safe.
 *
 * <p>The number follows the surveys. Only whether it is zero must be right at any moment, so a
 * write is confirmed only while the file has a positive number.
 */
public final class StatesFile {

  private static final Logger LOG = Loggers.of(StatesFile.class);

  /** The first word of the file. */
  private static final String FORMAT = "1";

  /** {@code writes} had been confirmed when the survey began, so it has seen them. */
  private record Survey(Census.Count count, long bytes, long writes) {}

  private final Path file;
  private final DiskTask saving = new DiskTask("states-file", this::save);
  private final AtomicLong writes = new AtomicLong();

  /** Null until the store has been found. */
  private volatile @Nullable Survey latest;

  /** Whether the file has a positive number, and is not about to get zero. */
  private volatile boolean isPositive;

  /** Whether the last save has failed. Each survey then repeats it. */
  private volatile boolean hasFailed;

  /** The store, the number and the bytes in the file. Guarded by this. */
  private List<Long> written = List.of();

  public StatesFile(Path directory, NodeName self) {
    file = directory.resolve("states-" + self + ".txt");
  }

  public Path path() {
    return file;
  }

  /** Empty if the node remembers no state. */
  public Optional<Census.Count> read() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> words = Splitter.on(' ').splitToList(Files.readString(file).strip());
    if (words.size() != 5
        || !words.getFirst().equals(FORMAT)
        || words.stream().anyMatch(it -> Longs.tryParse(it) == null)) {
      throw new IOException("other contents");
    }
    long[] numbers = words.stream().mapToLong(Long::parseLong).toArray();
    return Optional.of(new Census.Count(numbers[1], numbers[2], numbers[3]))
        .filter(it -> it.states() > 0);
  }

  /** Call it before the first survey. */
  void attach(MemoryStore store) {
    try {
      read().ifPresent(store.census::expect);
    } catch (IOException e) {
      WorkersFile.setAside(file, "counts of states", e.toString());
    }
    store.confirmThrough(this::confirm);
  }

  private void confirm(Runnable confirmation) {
    writes.incrementAndGet();
    if (isPositive) {
      confirmation.run();
    } else {
      var _ = saving.start().whenComplete((_, _) -> confirmation.run());
    }
  }

  /** Surveys the store, and saves the result in the background. */
  Census.Report survey(Census census, long nowMicros) throws StoreException {
    long before = writes.get();
    Census.Report report = census.survey(nowMicros);
    // The missing states may be on other nodes. If so, the next start must recognize their store.
    long born = census.missing().map(Census.Count::born).orElse(report.born());
    var count = new Census.Count(born, nowMicros, report.states() + report.lostAtStop());
    Survey last = latest;
    var next = new Survey(count, report.bytes(), before);
    latest = next;
    if (last == null
        || hasFailed
        || !contents(last).equals(contents(next))
        || isPositive != count.states() > 0) {
      var _ = saving.start();
    }
    return report;
  }

  private List<Long> contents(Survey survey) {
    long states = Math.max(survey.count.states(), writes.get() == survey.writes ? 0 : 1);
    return List.of(survey.count.born(), states, survey.bytes);
  }

  synchronized void save() {
    Survey survey = latest;
    if (survey == null) {
      return;
    }
    // Before the writes are read: a concurrent one is then either counted, or waits for a save.
    isPositive &= survey.count.states() > 0;
    List<Long> next = contents(survey);
    long states = next.get(1);
    if (!next.equals(written)) {
      String numbers =
          Longs.join(" ", survey.count.born(), survey.count.micros(), states, survey.bytes);
      try {
        PrivateFiles.replace(file, (FORMAT + " " + numbers + "\n").getBytes(UTF_8));
      } catch (IOException e) {
        if (!hasFailed) {
          LOG.warn("cannot write {}: {}", file, e.toString());
        }
        hasFailed = true;
        written = List.of();
        return;
      }
      hasFailed = false;
      written = next;
    }
    isPositive = states > 0;
  }
}
