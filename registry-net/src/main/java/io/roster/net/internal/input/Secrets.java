package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.internal.log.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads secrets, tokens, passwords and keys. No message quotes them.
 *
 * <p>Any character can belong to a secret, and nodes that disagree on one cannot form a cluster. So
 * only a leading byte order mark and the spaces around a file's line are dropped. What else looks
 * accidental causes a warning, and a placeholder is refused.
 */
public final class Secrets {

  private static final int FILE_BYTES_MAX = 1 << 20;

  private Secrets() {}

  /** The secret that is the value of {@code option}. */
  public static String of(String option, String value) {
    return checked(option, UserValues.withoutMark(value));
  }

  /**
   * The first line of a file that is not blank. A byte order mark after a space belongs to the
   * secret: clusters whose secret begins with a mark have such files.
   *
   * @throws IllegalArgumentException if the file is unreadable or blank, or has a comment above the
   *     secret
   */
  public static String in(String option, Path file) {
    var lines = lines(file).stream().map(String::trim).filter(line -> !line.isEmpty()).toList();
    checkArgument(!lines.isEmpty(), "expected a file that is not empty, got: %s", file);
    if (lines.size() > 1) {
      checkArgument(
          Stream.of("#", "-----BEGIN").noneMatch(lines.getFirst()::startsWith),
          "expected the secret in the first line of %s, got: a comment or a PEM header, which others can guess. Keep only the line with the secret",
          file);
      Loggers.of(Secrets.class)
          .warn("option {}: {} has {} lines; only the first is used", option, file, lines.size());
    }
    return checked(option, lines.getFirst());
  }

  /** All lines of a file. Throws {@link IllegalArgumentException} if it is unreadable. */
  public static List<String> lines(Path file) {
    String refusal = "expected a file that can be read, got: " + file;
    checkArgument(!Files.isDirectory(file), "%s (a folder)", refusal);
    try {
      return UserText.read(file, FILE_BYTES_MAX).lines().toList();
    } catch (IOException e) {
      throw new IllegalArgumentException(refusal + " (" + e.getClass().getSimpleName() + ")", e);
    }
  }

  private static String checked(String option, String secret) {
    Placeholders.refuseIn(secret);
    if (!UserValues.unquoted(secret).equals(secret)) {
      Loggers.of(Secrets.class)
          .warn(
              "option {}: the value has quotes, spaces, a line end or an invisible character around it,"
                  + " and they count as part of it",
              option);
    }
    if (secret.indexOf('\uFFFD') >= 0) {
      Loggers.of(Secrets.class)
          .warn(
              "option {}: the value is not in UTF-8 but in another encoding, such as Latin-1, so some of"
                  + " its characters are lost",
              option);
    }
    return secret;
  }
}
