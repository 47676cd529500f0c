package io.roster.bench.load;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Joiner;
import io.roster.bench.Harness;
import io.roster.bench.Program;
import io.roster.bench.Rounds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What the servers of one cluster take from the operating system. */
public record ServerProcesses(List<Long> pids) {

  /** Waits for so long, and returns the CPU time of all servers in percent of it. */
  public double percentOfACore(Duration time) throws InterruptedException {
    long before = cpuNanos();
    long begun = System.nanoTime();
    Thread.sleep(time);
    return 100.0 * (cpuNanos() - before) / (System.nanoTime() - begun);
  }

  /** What all servers together have used while they were watched. */
  public record Usage(double percentOfACore, double wakeUpsPerSecond) {}

  /** Waits for so long. Needs Linux. The wake-ups of threads that end meanwhile do not count. */
  public Usage watch(Duration time) throws IOException, InterruptedException {
    Map<Path, Long> before = sleepsByThread();
    long begun = System.nanoTime();
    double percent = percentOfACore(time);
    double seconds = Harness.secondsSince(begun);
    long wakeUps = 0;
    for (var thread : sleepsByThread().entrySet()) {
      wakeUps += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
    }
    return new Usage(percent, wakeUps / seconds);
  }

  private Map<Path, Long> sleepsByThread() throws IOException {
    var sleeps = new HashMap<Path, Long>();
    for (long pid : pids) {
      try (var threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
        for (Path thread : threads.toList()) {
          status(thread, "voluntary_ctxt_switches").ifPresent(count -> sleeps.put(thread, count));
        }
      }
    }
    return sleeps;
  }

  /** The resident bytes of each server that no file backs. Needs Linux. */
  public Rounds anonymousBytes() {
    return new Rounds(
        pids.stream()
            .map(pid -> 1_024.0 * status(Path.of("/proc/" + pid), "RssAnon").orElseThrow())
            .toList());
  }

  /** A number that Linux reports for a process or thread; empty if that has ended. */
  private static Optional<Long> status(Path task, String key) {
    try {
      return Files.readAllLines(task.resolve("status"), ISO_8859_1).stream()
          .filter(line -> line.startsWith(key + ":"))
          .map(line -> Long.valueOf(line.replaceAll("\\D", "")))
          .findFirst();
    } catch (IOException ended) {
      return Optional.empty();
    }
  }

  /** Since the start of the servers. */
  public long cpuNanos() {
    return pids.stream()
        .map(pid -> ProcessHandle.of(pid).flatMap(server -> server.info().totalCpuDuration()))
        .mapToLong(time -> time.orElseThrow().toNanos())
        .sum();
  }

  /** The bytes of each server, including the pages of mapped files. */
  public Rounds residentBytes() throws IOException, InterruptedException {
    try (var program = new Program()) {
      String kibibytes =
          program.run(
              Harness.TIMEOUT, List.of("ps", "-o", "rss=", "-p", Joiner.on(',').join(pids)));
      var bytes = kibibytes.lines().map(line -> 1_024 * Double.parseDouble(line)).toList();
      checkState(
          bytes.size() == pids.size(), "expected %s servers, got: %s", pids.size(), bytes.size());
      return new Rounds(bytes);
    }
  }
}
