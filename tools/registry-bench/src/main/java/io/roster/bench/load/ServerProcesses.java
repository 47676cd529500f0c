package io.roster.bench.load;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Joiner;
import io.roster.bench.Harness;
import io.roster.bench.Program;
import io.roster.bench.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** What the servers of one cluster take from the operating system. */
public record ServerProcesses(List<Long> pids) {

  /** Waits for so long, and returns the CPU time of all servers in percent of it. */
  public double percentOfACore(Duration time) throws InterruptedException {
    long before = cpuNanos();
    long begun = System.nanoTime();
    Thread.sleep(time);
    return 100.0 * (cpuNanos() - before) / (System.nanoTime() - begun);
  }

  private long cpuNanos() {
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
