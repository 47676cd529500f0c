package io.roster.node.cli.internal.workers;

import com.google.gson.JsonObject;
import io.roster.node.fleet.internal.export.wire.ExportInfo;
import io.roster.node.fleet.internal.export.wire.ExportReader;
import io.roster.node.fleet.internal.store.Imported;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the workers of an export, counts them, and reports the progress every second. */
final class ExportTally {

  private static final long PROGRESS_NANOS = Duration.ofSeconds(1).toNanos();

  private final ExportReader reader;
  private final Consumer<String> progress;
  private final String activity;
  private long reportedNanos = System.nanoTime();
  private long ids;
  private long declared;
  private long kept;
  private long bytes;

  ExportTally(ExportReader reader, Consumer<String> progress, String activity) {
    this.reader = reader;
    this.progress = progress;
    this.activity = activity;
  }

  /** See {@link ExportReader#next}. */
  Optional<Imported> next() throws IOException {
    if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
      reportedNanos = System.nanoTime();
      long total = Math.max(workers(), info().workersEstimate());
      progress.accept(
          String.format(Locale.ROOT, "%s: %,d of about %,d workers", activity, workers(), total));
    }
    Optional<Imported> next = reader.next();
    next.ifPresent(this::count);
    return next;
  }

  private void count(Imported worker) {
    ids += worker.args().isEmpty() ? 1 : 0;
    declared += worker.args().isPresent() ? 1 : 0;
    kept += worker.kept().size();
    bytes += worker.bytes();
  }

  ExportTally readAll() throws IOException {
    while (next().isPresent()) {
      // Only counted and checked.
    }
    return this;
  }

  ExportInfo info() {
    return reader.info();
  }

  long workers() {
    return ids + declared;
  }

  JsonObject json(Path file) {
    var json = new JsonObject();
    json.addProperty("file", file.toString());
    json.addProperty("cluster", info().cluster());
    json.addProperty("exportedAtMs", info().created().toEpochMilli());
    json.addProperty("frozen", info().isFrozen());
    json.addProperty("workers", workers());
    json.addProperty("ids", ids);
    json.addProperty("declared", declared);
    json.addProperty("keptStates", kept);
    json.addProperty("stateBytes", bytes);
    return json;
  }

  String text(Path file) {
    return String.format(
        Locale.ROOT,
        "%s: %,d workers of cluster %s at %s%s (ids: %,d, declared: %,d, kept states: %,d)",
        file,
        workers(),
        info().cluster(),
        info().created().truncatedTo(ChronoUnit.SECONDS),
        info().isFrozen() ? ", frozen" : "",
        ids,
        declared,
        kept);
  }

  /** The JDK's message is often only the path. */
  static String reason(IOException problem) {
    return switch (problem) {
      case NoSuchFileException _ -> "no such file or folder";
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException e -> Objects.requireNonNullElse(e.getReason(), e.toString());
      default -> Objects.requireNonNullElse(problem.getMessage(), problem.toString());
    };
  }
}
