package io.roster.junit.internal;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.node.config.NodeOptions;
import io.roster.node.log.internal.file.FirstStartMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The data directory of a real voter in a test that never restarts it. */
public final class TemporaryDisk {

  private TemporaryDisk() {}

  /**
   * Gives a voter without a directory a new one, until the JVM exits. A voter among several is
   * marked as new, so that a test needs only a majority.
   */
  public static NodeOptions ifVoter(NodeOptions options) {
    if (options.dataDirectory().isPresent() || !options.quorumVoters().contains(options.name())) {
      return options;
    }
    try {
      Path folder = Files.createTempDirectory("roster-voter");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
      if (options.quorumVoters().size() > 1) {
        FirstStartMark.put(folder, options.name().value());
      }
      return options.withDataDirectory(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path folder) {
    try {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException _) {
      // A node that still runs may be writing there.
    }
  }
}
