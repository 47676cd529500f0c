package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.io.CharStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads UTF-8, or UTF-16 with a byte order mark. The result has no leading mark, and its line ends
 * are unchanged. A plain client cannot use this class, because it has no SnakeYAML.
 *
 * <p>A folder, too many bytes and another encoding cause an {@link IllegalArgumentException}. Its
 * message names the source and never quotes the content, which can be a secret.
 */
public final class UserText {

  private static final String REFUSAL =
      "expected UTF-8, or UTF-16 with a byte order mark, in %s, got: %s";

  private UserText() {}

  /** The text of a file or a pipe. */
  public static String read(Path file, int bytesMax) throws IOException {
    return decode(UserBytes.read(file, bytesMax), file.toString());
  }

  /**
   * The rest of a stream, which stays open.
   *
   * @param source the name of the stream in an error message
   */
  public static String read(InputStream in, String source, int bytesMax) throws IOException {
    return decode(UserBytes.read(in, source, bytesMax), source);
  }

  public static String decode(byte[] bytes, String source) {
    String text;
    try {
      text = CharStreams.toString(new UnicodeReader(new ByteArrayInputStream(bytes)));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          REFUSAL.formatted(source, "another encoding, such as Latin-1, or binary data"), e);
    }
    checkArgument(
        text.indexOf('\0') < 0, REFUSAL, source, "zero bytes, as in UTF-32 or unmarked UTF-16");
    return UserValues.withoutMark(text);
  }
}
