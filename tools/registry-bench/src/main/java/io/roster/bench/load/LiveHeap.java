package io.roster.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Measures the live heap by G1's concurrent marking. A full collection of a million names pauses a
 * node for so long that the others declare it dead. Only G1's log has the result of a marking.
 */
public final class LiveHeap {

  private static final String PROPERTY = "roster.bench.liveness";
  private static final Pattern REGION =
      Pattern.compile("### +(?:OLD|SURV|HUMS|HUMC) +\\S+ +\\d+ +(\\d+) ");

  /** Work in the background, such as the scan of the name store, adds to a single marking. */
  private static final int MARKINGS = 2;

  private LiveHeap() {}

  /** The flags of a JVM that is to be measured. */
  public static List<String> jvmOptions(Path log) {
    return List.of(
        "-XX:+ExplicitGCInvokesConcurrent",
        "-Xlog:gc+liveness=trace:file=\"" + log + "\":none:filecount=0",
        "-D" + PROPERTY + "=" + log);
  }

  public static long bytes() throws IOException {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < MARKINGS; i++) {
      System.gc();
      least = Math.min(least, parse(Files.readString(Path.of(System.getProperty(PROPERTY)))));
    }
    return least;
  }

  /** The live bytes of the last marking. Eden has only what was allocated since it began. */
  public static long parse(String log) throws IOException {
    int from = log.lastIndexOf("PHASE Post-Marking");
    int to = from < 0 ? -1 : log.indexOf("SUMMARY", from);
    long bytes =
        to < 0
            ? 0
            : REGION
                .matcher(log.substring(from, to))
                .results()
                .mapToLong(region -> Long.parseLong(region.group(1)))
                .sum();
    if (bytes == 0) {
      throw new IOException("expected the regions of a marking in G1's log, got: none");
    }
    return bytes;
  }
}
