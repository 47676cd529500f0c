package io.roster.node.fleet.internal.memory;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.DiskTask;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.proto.fleet.DesiredEntry;
import io.roster.proto.fleet.DesiredStatus;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.memory.wire.MemoryDeclaration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a node with the memory store keeps in its data directory, for a start after all nodes were
 * stopped: the declared workers, and how many states there were. Thread-safe.
 */
public final class WorkersFile {

  private static final Logger LOG = Loggers.of(WorkersFile.class);

  /** The first word of the file of counts. */
  private static final String FORMAT = "1";

  /** Finds the ids that a node of release 1 has saved because it lacked their type. */
  @FunctionalInterface
  public interface Ids {
    boolean isId(String type, ProcessName name, ByteString args);
  }

  private record Saved(Census.Report report, long micros) {}

  private final Path workers;
  private final Path counts;
  private final NodeName self;
  private final Ids ids;
  private final DiskTask saving = new DiskTask("workers-file", this::save);

  /** Those of the file that were not stopped. */
  private volatile List<ProcessName> names = List.of();

  /** Null until the files have been read. */
  private volatile @Nullable Saved latest;

  // Guarded by this.
  private Census.@Nullable Report written;

  public WorkersFile(Path directory, NodeName self, Ids ids) {
    this.ids = ids;
    this.self = self;
    workers = directory.resolve("workers-" + self + ".bin");
    counts = directory.resolve("states-" + self + ".txt");
  }

  public List<ProcessName> names() {
    return names;
  }

  /** Whether the file may have workers that are not stopped. Reads it. */
  public boolean hasWorkers() {
    try {
      return readWorkers().stream()
          .anyMatch(it -> it.getStatus() != DesiredStatus.DESIRED_STATUS_STOPPED);
    } catch (IOException _) {
      return true; // the first update reports it
    }
  }

  /**
   * The first call that succeeds gives the store what the files have, and returns true. Each call
   * saves the report in the background.
   */
  public boolean update(Census census, Census.Report report, long nowMicros) throws StoreException {
    Saved last = latest;
    if (last == null) {
      restoreWorkers(census);
      reportLoss(census, report);
    }
    Census.Report current = last == null ? census.survey(nowMicros) : report;
    latest = new Saved(current, nowMicros);
    if (last == null || !last.report.equals(current)) {
      var _ = saving.start();
    }
    return last == null;
  }

  public void close() {
    save();
  }

  // Reading

  private void restoreWorkers(Census census) throws StoreException {
    var fresh = new ArrayList<MemoryDeclaration>();
    var others = new ArrayList<MemoryDeclaration>();
    var running = new ArrayList<ProcessName>();
    try {
      for (DesiredEntry entry : readWorkers()) {
        boolean isStopped = entry.getStatus() == DesiredStatus.DESIRED_STATUS_STOPPED;
        ProcessName name = new ProcessName(entry.getName());
        var worker = MemoryDeclaration.newBuilder().setName(name.value());
        worker.setGeneration(entry.getGeneration()).setType(entry.getWorkerType());
        if (ids.isId(entry.getWorkerType(), name, entry.getArgs())) {
          continue;
        }
        if (isStopped) {
          worker.setStoppedMillis(Math.max(1, entry.getStoppedMillis()));
        } else {
          worker.setArgs(entry.getArgs());
          running.add(name);
        }
        (entry.getStatus() == DesiredStatus.DESIRED_STATUS_NEW ? fresh : others)
            .add(worker.build());
      }
    } catch (IOException | IllegalArgumentException e) {
      setAside(workers, "a table of workers", e.toString());
      return;
    }
    census.revive(fresh, Optional.empty());
    census.revive(others, Optional.of(Row.NO_STATE));
    names = running;
    if (Files.exists(workers)) {
      LOG.info(
          "read {} workers from {}: those that no other node knows start without their state",
          running.size(),
          workers);
    }
  }

  private List<DesiredEntry> readWorkers() throws IOException {
    if (!Files.exists(workers)) {
      return List.of();
    }
    FleetFrame frame = FleetFrame.parseFrom(Files.readAllBytes(workers));
    if (!frame.hasUpdate()) {
      throw new IOException("other contents");
    }
    return frame.getUpdate().getEntriesList();
  }

  private void reportLoss(Census census, Census.Report report) throws StoreException {
    if (!Files.exists(counts)) {
      return;
    }
    try {
      List<String> words = Splitter.on(' ').splitToList(Files.readString(counts).strip());
      if (words.size() != 5 || !words.getFirst().equals(FORMAT)) {
        throw new IOException("other contents");
      }
      long[] numbers = words.stream().mapToLong(Long::parseLong).toArray();
      long states = numbers[3];
      if (numbers[1] < report.born() && states > 0) {
        LOG.warn(
            "all nodes were stopped: {} states ({} bytes) were lost, as counted at {}. "
                + "Their workers start empty. A database keeps states (roster.store)",
            states,
            numbers[4],
            Instant.ofEpochSecond(numbers[2] / 1_000_000));
        census.reportLoss(states, numbers[2]);
      }
    } catch (IOException | NumberFormatException e) {
      setAside(counts, "counts of states", e.toString());
    }
  }

  /** The next save would replace it. */
  private static void setAside(Path file, String expected, String got) {
    Path aside = file.resolveSibling(file.getFileName() + ".unread");
    LOG.warn("{}: expected {}, got: {}; moving it to {}", file, expected, got, aside.getFileName());
    try {
      PrivateFiles.rename(file, aside);
    } catch (IOException e) {
      LOG.warn("cannot move {}: {}", file, e.toString());
    }
  }

  // Writing

  private synchronized void save() {
    Saved next = latest;
    if (next == null || next.report.equals(written)) {
      return;
    }
    Census.Report report = next.report;
    if (written == null || !written.declared().equals(report.declared())) {
      var frame = FleetFrame.newBuilder();
      frame.getUpdateBuilder().addAllEntries(Lists.transform(report.declared(), this::entryOf));
      replace(workers, frame.build().toByteString());
    }
    long states = report.states() + report.lostAtStop(); // until that loss is accepted
    String line =
        FORMAT + " " + Longs.join(" ", report.born(), next.micros, states, report.bytes());
    replace(counts, ByteString.copyFromUtf8(line + "\n"));
    written = report;
  }

  private DesiredEntry entryOf(MemoryDeclaration worker) {
    return DesiredEntry.newBuilder()
        .setName(worker.getName())
        .setGeneration(worker.getGeneration())
        .setStatus(
            worker.getStoppedMillis() == 0
                ? DesiredStatus.DESIRED_STATUS_STARTED
                : DesiredStatus.DESIRED_STATUS_STOPPED)
        .setWriter(self.value())
        .setWorkerType(worker.getType())
        .setArgs(worker.getArgs())
        .setStoppedMillis(worker.getStoppedMillis())
        .build();
  }

  /** The arguments of workers may be confidential. */
  private static void replace(Path file, ByteString contents) {
    try {
      PrivateFiles.replace(file, contents.toByteArray());
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, e.toString());
    }
  }
}
