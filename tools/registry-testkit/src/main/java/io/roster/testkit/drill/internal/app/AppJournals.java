package io.roster.testkit.drill.internal.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.core.internal.holder.HolderEvent;
import io.roster.core.internal.holder.HolderJournal;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** Follows the {@link HolderJournal} of each JVM of a drill. Not thread-safe. */
final class AppJournals {
  /** The folder of the load's JVMs. Each node has one with its name. */
  static final String LOAD = "load";

  private static final int READ_BYTES_MAX = 16 << 20;

  /** One run of a JVM. {@code place} is the name of its node, or describes a client. */
  record Jvm(String place, String file) {}

  /** Without an event, it says that the JVM has ended. */
  record Entry(Duration at, Jvm jvm, Optional<HolderEvent> event) {}

  private final Path root;
  private final Set<String> folders = new TreeSet<>();
  private final Map<Path, Long> positions = new HashMap<>();
  private final List<Entry> early = new ArrayList<>();

  AppJournals(Path root) {
    this.root = root;
  }

  /** The environment of a node, or of the load. */
  Map<String, String> variables(String folder) throws IOException {
    folders.add(folder);
    Path path = Files.createDirectories(root.resolve(folder));
    return Map.of(HolderJournal.VARIABLE, path.toString());
  }

  /**
   * The new entries of all JVMs up to {@code now}, by time. Later ones wait for the next call,
   * because a journal that was read earlier may not have had its part of that time yet.
   */
  List<Entry> read(Duration now, LongFunction<Duration> timeOf) {
    for (String folder : folders) {
      try (var files = Files.newDirectoryStream(root.resolve(folder), "*.tsv")) {
        for (Path file : files) {
          String name = file.getFileName().toString();
          String place = folder.equals(LOAD) ? "client " + name.replaceFirst("-.*", "") : folder;
          read(file, new Jvm(place, name), now, timeOf);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot read the journals of " + folder, e);
      }
    }
    early.sort(Comparator.comparing(Entry::at));
    List<Entry> due = early.stream().takeWhile(it -> it.at.compareTo(now) <= 0).toList();
    early.subList(0, due.size()).clear();
    return due;
  }

  private void read(Path path, Jvm jvm, Duration now, LongFunction<Duration> timeOf)
      throws IOException {
    long position = positions.getOrDefault(path, 0L);
    boolean isComplete;
    Duration last = now;
    try (var file = new RandomAccessFile(path.toFile(), "r")) {
      // A JVM locks its file before it writes the first line.
      boolean hasEnded = file.length() > 0 && !isLocked(file);
      byte[] bytes = new byte[(int) Math.min(file.length() - position, READ_BYTES_MAX)];
      file.seek(position);
      file.readFully(bytes);
      isComplete = hasEnded && position + bytes.length == file.length();
      int whole = bytes.length;
      while (whole > 0 && bytes[whole - 1] != '\n') {
        whole--;
      }
      positions.put(path, position + whole);
      for (String line : new String(bytes, 0, whole, UTF_8).lines().toList()) {
        HolderEvent event = HolderEvent.parse(line);
        Duration at = timeOf.apply(event.atMs());
        early.add(new Entry(at, jvm, Optional.of(event)));
        last = at.compareTo(last) > 0 ? at : last;
      }
    }
    if (isComplete) {
      early.add(new Entry(last, jvm, Optional.empty()));
      positions.remove(path);
      Files.delete(path);
    }
  }

  /** The Flight Recorder's files of killed JVMs are large. */
  void delete() throws IOException {
    if (Files.exists(root)) {
      MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private static boolean isLocked(RandomAccessFile file) throws IOException {
    try (FileLock lock = file.getChannel().tryLock(0, Long.MAX_VALUE, true)) {
      return lock == null;
    }
  }
}
