package io.roster.bench;

import com.google.common.base.Splitter;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The options of a JVM that a benchmark starts. Those of nodes come from the launcher, in system
 * properties. Without a launcher, a node runs like a peer.
 */
public enum JvmKind {
  /** A peer or a client, with the JVM's default compilers. */
  PLAIN,
  /** A node with modules. */
  NODE,
  /** A node that only serves clients. */
  REGISTRY,
  /** The same with certificates. */
  TLS_REGISTRY;

  /** The caller adds the size of the heap after these. */
  public List<String> options() {
    return options(System::getProperty);
  }

  List<String> options(Function<String, @Nullable String> properties) {
    var options =
        new ArrayList<>(
            List.of("-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError", JvmLaunch.NODE_LOGGING));
    // Huge pages, which help a peer too.
    options.addAll(split(properties.apply("roster.node.options")));
    if (this != PLAIN) {
      options.addAll(split(read(properties.apply("roster.node.args"))));
    }
    if (this == NODE) {
      options.addAll(split(properties.apply("roster.modules.options")));
    } else if (this == REGISTRY) {
      options.addAll(split(properties.apply("roster.registry.options")));
    } else if (this == TLS_REGISTRY) {
      options.addAll(split(properties.apply("roster.registry.tls.options")));
    }
    return options;
  }

  /**
   * Fixes the heap at its maximum, which a later option may replace. Touches it at the start,
   * because page faults can cost more than the measured work.
   */
  public List<String> withHeap(int megabytes) {
    var options = new ArrayList<>(options());
    Collections.addAll(
        options,
        "-XX:InitialRAMPercentage=100",
        "-XX:MaxHeapFreeRatio=100",
        "-Xmx" + megabytes + "m",
        "-XX:+AlwaysPreTouch");
    return options;
  }

  /** {@link JvmLaunch} must see each option, to replace the collector with the user's. */
  private static List<String> split(@Nullable String text) {
    return Splitter.onPattern("\\s|#.*").omitEmptyStrings().splitToList(Objects.toString(text, ""));
  }

  private static String read(@Nullable String file) {
    try {
      return file == null ? "" : Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the JVM options in " + file, e);
    }
  }
}
