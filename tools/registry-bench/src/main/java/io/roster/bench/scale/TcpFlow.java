package io.roster.bench.scale;

import io.roster.bench.Harness;
import io.roster.bench.Program;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the open sockets of some TCP connections have sent, as Linux counts it. On loopback, that
 * includes both ends of each connection.
 *
 * @param bytes without headers and retransmissions
 */
record TcpFlow(long sockets, long bytes, long packets) {
  private static final Pattern PORTS = Pattern.compile("^\\d+ +\\d+ +\\S+:(\\d+) +\\S+:(\\d+)");

  /** Lists the established sockets, one on each line. */
  static String listSockets() throws IOException, InterruptedException {
    try (var program = new Program()) {
      return program.run(Harness.TIMEOUT, List.of("ss", "-tinHO", "state", "established"));
    }
  }

  /** Sums the listed sockets that have one of the {@code ports} at either end. */
  static TcpFlow of(String listing, Set<Integer> ports) {
    List<String> lines = listing.lines().filter(line -> uses(line, ports)).toList();
    return new TcpFlow(
        lines.size(),
        sum(lines, "bytes_sent") - sum(lines, "bytes_retrans"),
        sum(lines, "data_segs_out"));
  }

  /** What the sockets of the later listing have sent since the earlier one. */
  static long bytesBetween(String earlier, String later, Set<Integer> ports) {
    Set<String> open = later.lines().map(TcpFlow::ends).collect(Collectors.toSet());
    String same =
        earlier.lines().filter(line -> open.contains(ends(line))).collect(Collectors.joining("\n"));
    return of(later, ports).bytes - of(same, ports).bytes;
  }

  private static String ends(String line) {
    var found = PORTS.matcher(line);
    return found.find() ? found.group(1) + " " + found.group(2) : "";
  }

  private static boolean uses(String line, Set<Integer> ports) {
    var found = PORTS.matcher(line);
    return found.find()
        && (ports.contains(Integer.valueOf(found.group(1)))
            || ports.contains(Integer.valueOf(found.group(2))));
  }

  /** A line leaves out the counters that are zero. */
  private static long sum(List<String> lines, String counter) {
    var pattern = Pattern.compile(" " + counter + ":(\\d+)");
    return lines.stream()
        .flatMap(line -> pattern.matcher(line).results())
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }
}
