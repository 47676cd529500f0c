package io.roster.testkit.drill.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * For drills whose faults stand for separate events, but come within seconds. The nodes would take
 * them for flapping, and keep their victim aside for longer than a drill waits for it.
 */
public final class SeparateFaults {
  private SeparateFaults() {}

  /** Writes a file of options into {@code folder}, and returns the flag that reads it. */
  public static String nodeFlag(Path folder) {
    try {
      return "--config="
          + Files.writeString(folder.resolve("node.conf"), "roster.cluster.set-aside = false\n");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the options of the nodes", e);
    }
  }
}
