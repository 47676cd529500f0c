package io.roster.testkit.command;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The folder for the logs of child nodes.
 *
 * @param isKept whether the user chose the folder
 */
public record DrillLogs(Path path, boolean isKept) {

  /** Uses a temporary folder if {@code asked} is null. */
  public static DrillLogs open(@Nullable Path asked) throws IOException {
    return asked == null
        ? new DrillLogs(Files.createTempDirectory("roster-"), false)
        : new DrillLogs(asked, true);
  }

  /** Deletes a temporary folder after a success. Otherwise prints its path. */
  public void close(boolean isPass, CommandSpec spec) throws IOException {
    if (!isPass || isKept) {
      spec.commandLine().getErr().println("logs: " + path);
      return;
    }
    MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
