package io.roster.node.cli.internal.console;

import io.roster.net.internal.input.UserText;
import io.roster.node.cli.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The picocli mixin for JSON that is a command's third argument, a file or standard input. */
public final class JsonArgument {

  /** The admin port's limit for a body. */
  private static final int BYTES_MAX = 1 << 20;

  private static final String STANDARD_INPUT = "-";

  @Parameters(
      index = "2+", // picocli refuses a fixed index in a mixin that has no others
      paramLabel = "JSON",
      arity = "0..1",
      description = "The fields as JSON, without a reply handle. - reads standard input.")
  private @Nullable String json;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read the JSON from a file of at most 1 MiB.")
  private @Nullable String file;

  /** Returns the JSON, or {@code absent} if the command has none. */
  public String orElse(String absent) {
    if (json != null && file != null) {
      throw CommandFailure.usage("expected JSON or --file, got: both");
    }
    if (file != null) {
      return read(file);
    }
    return json == null ? absent : json.equals(STANDARD_INPUT) ? read(json) : json;
  }

  private static String read(String file) {
    boolean isFile = !file.equals(STANDARD_INPUT);
    String source = isFile ? file : "standard input";
    String text;
    try {
      text =
          isFile
              ? UserText.read(Path.of(file), BYTES_MAX)
              : UserText.read(System.in, source, BYTES_MAX);
    } catch (IOException _) {
      throw CommandFailure.usage("expected a file that can be read, got: " + source);
    }
    // The command that should have written it has probably failed.
    if (text.isBlank()) {
      throw CommandFailure.usage("expected JSON in " + source + ", got: nothing");
    }
    return text;
  }
}
