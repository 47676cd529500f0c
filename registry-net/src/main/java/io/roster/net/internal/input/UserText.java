package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Reads text as editors save it: UTF-8, UTF-16 or UTF-32, with or without a byte order mark. The
 * result has no leading mark, and its line ends are unchanged.
 *
 * <p>A folder, too many bytes and another encoding cause an {@link IllegalArgumentException}. Its
 * message names the source and never quotes the content, which can be a secret.
 */
public final class UserText {

  private UserText() {}

  /** The text of a file or a pipe. */
  public static String read(Path file, int bytesMax) throws IOException {
    return decode(bytes(file, bytesMax), file.toString());
  }

  /**
   * The rest of a stream, which stays open.
   *
   * @param source the name of the stream in an error message
   */
  public static String read(InputStream in, String source, int bytesMax) throws IOException {
    return decode(bytes(in, source, bytesMax), source);
  }

  /** The bytes of a file or a pipe. */
  public static byte[] bytes(Path file, int bytesMax) throws IOException {
    checkArgument(!Files.isDirectory(file), "expected a file, got: the folder %s", file);
    try (var in = Files.newInputStream(file)) {
      return bytes(in, file.toString(), bytesMax);
    }
  }

  private static byte[] bytes(InputStream in, String source, int bytesMax) throws IOException {
    byte[] bytes = in.readNBytes(bytesMax);
    if (bytes.length == bytesMax && in.read() >= 0) {
      throw new IllegalArgumentException(
          "expected at most " + bytesMax + " bytes in " + source + ", got: more");
    }
    return bytes;
  }

  /** The text of {@code bytes}. An error names the first line that cannot be decoded. */
  public static String decode(byte[] bytes, String source) {
    Charset charset = charsetOf(bytes);
    var in = ByteBuffer.wrap(bytes);
    try {
      return withoutMark(charset.newDecoder().decode(in).toString());
    } catch (CharacterCodingException e) {
      long line = (new String(bytes, 0, in.position(), charset) + ".").lines().count();
      String found =
          charset.equals(UTF_8)
              ? "another encoding, such as Latin-1 or Windows-1252,"
              : "malformed " + charset;
      throw new IllegalArgumentException(
          "expected UTF-8 or UTF-16 in " + source + ", got: " + found + " in line " + line);
    }
  }

  /** Replaces bytes of other encodings with U+FFFD, for formats that allow them in comments. */
  public static String decodeLeniently(byte[] bytes) {
    return withoutMark(new String(bytes, charsetOf(bytes)));
  }

  /** Removes leading byte order marks. {@code $(cat FILE)} copies a mark into a variable. */
  public static String withoutMark(String text) {
    return CharMatcher.is('\uFEFF').trimLeadingFrom(text);
  }

  /** Without a mark, the zero bytes of a leading ASCII character identify the encoding. */
  private static Charset charsetOf(byte[] bytes) {
    if (bytes.length > 1 && bytes[0] > 0 && bytes[1] > 0) {
      return UTF_8; // the body of each HTTP request passes here
    }
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
    if (start.matches("0000feff|000000..")) {
      return Charset.forName("UTF-32BE");
    }
    if (start.matches("fffe0000|..000000")) {
      return Charset.forName("UTF-32LE");
    }
    if (start.matches("(feff|00..).*")) {
      return UTF_16BE;
    }
    return start.matches("(fffe|..00).*") ? UTF_16LE : UTF_8;
  }
}
