package io.roster.testkit.command;

import io.roster.node.cli.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

final class ReportFile {

  private ReportFile() {}

  /** Rejects an invalid {@code --report} before the long run starts. */
  static void check(@Nullable Path file) {
    if (file == null) {
      return;
    }
    var folder = file.toAbsolutePath().getParent();
    if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(file)) {
      throw CommandFailure.usage(
          "expected a file in an existing folder for --report, got: " + file);
    }
    if (!Files.isWritable(Files.exists(file) ? file : folder)) {
      throw CommandFailure.usage("expected a writable file for --report, got: " + file);
    }
  }
}
