package io.roster.core.internal.holder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.core.internal.log.Loggers;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a JVM tells a drill when the code of its holders runs. Thread-safe.
 *
 * <p>Unlike an admin port, a file also serves clients, and keeps what happened just before a kill.
 * Each event is written at once. The JVM keeps the file locked, so the drill sees when it has
 * ended.
 */
public final class HolderJournal {
  /** The environment variable with the folder for the file. Only a drill sets it. */
  public static final String VARIABLE = "IO_ROSTER_INTERNAL_JOURNAL";

  static final long BYTES_MAX = 1L << 30;
  static final @Nullable HolderJournal OF_JVM = ofEnvironment();

  private final Path folder;
  private final long bytesMax;
  private final AtomicLong ids = new AtomicLong();
  private final AtomicBoolean recordsWrites = new AtomicBoolean();

  // Guarded by this. A channel would close when a deposed leader writes with its interrupt set.
  private @Nullable FileOutputStream file;
  private long bytes;
  private boolean hasStopped;

  HolderJournal(Path folder, long bytesMax) {
    this.folder = folder;
    this.bytesMax = bytesMax;
  }

  private static @Nullable HolderJournal ofEnvironment() {
    String folder = System.getenv(VARIABLE);
    return folder == null ? null : new HolderJournal(Path.of(folder), BYTES_MAX);
  }

  /** In a drill, also reports where the application writes. It takes a moment to begin. */
  public static void recordWrites() {
    HolderJournal journal = OF_JVM;
    if (journal != null && !journal.recordsWrites.getAndSet(true)) {
      Thread.ofPlatform().daemon().name("roster-writes").start(journal::runRecorder);
    }
  }

  private void runRecorder() {
    try {
      Thread.sleep(1_000); // spares a short command, such as roster lock
      new WriteRecorder(this).run(folder);
    } catch (Exception | LinkageError e) {
      Loggers.of(HolderJournal.class).warn("the drill cannot see the writes of this JVM", e);
    }
  }

  long nextId() {
    return ids.incrementAndGet();
  }

  synchronized void add(HolderEvent event) {
    if (hasStopped) {
      return;
    }
    byte[] line = event.line().getBytes(UTF_8);
    bytes += line.length;
    if (bytes > bytesMax) {
      hasStopped = true;
      String reason = "its journal has reached " + bytesMax + " bytes";
      line = HolderEvent.of(event.atMs(), HolderEvent.Fact.STOPS, 0, reason).line().getBytes(UTF_8);
    }
    try {
      open().write(line);
    } catch (IOException e) {
      hasStopped = true;
      Loggers.of(HolderJournal.class).warn("the drill cannot see the owners of this JVM", e);
      unlock();
    }
  }

  private FileOutputStream open() throws IOException {
    if (file == null) {
      Path path = Files.createTempFile(folder, ProcessHandle.current().pid() + "-", ".tsv");
      file = new FileOutputStream(path.toFile(), true);
      var unused = file.getChannel().tryLock();
    }
    return file;
  }

  /** The drill would otherwise take the last holders for running. */
  private void unlock() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      // The first failure is logged.
    }
  }
}
