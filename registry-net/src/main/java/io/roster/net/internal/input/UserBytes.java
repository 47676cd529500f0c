package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a user's file. A folder or too many bytes cause an {@link IllegalArgumentException}. */
public final class UserBytes {

  private UserBytes() {}

  /** The bytes of a file or a pipe. */
  public static byte[] read(Path file, int bytesMax) throws IOException {
    checkArgument(!Files.isDirectory(file), "expected a file, got: the folder %s", file);
    try (var in = Files.newInputStream(file)) {
      return read(in, file.toString(), bytesMax);
    }
  }

  static byte[] read(InputStream in, String source, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax + 1);
    checkArgument(
        bytes.length <= bytesMax, "expected at most %s bytes in %s, got: more", bytesMax, source);
    return bytes;
  }

  /**
   * Only the ASCII characters, for content such as PEM that has no others. They are the same in
   * UTF-8, UTF-16 and Latin-1, with or without a byte order mark.
   */
  public static String ascii(byte[] bytes) {
    return CharMatcher.inRange('\1', '\177').retainFrom(new String(bytes, ISO_8859_1));
  }
}
