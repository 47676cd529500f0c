package io.roster.net.tls;

import io.roster.net.internal.input.UserBytes;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One block of a PEM file.
 *
 * @param label the words after {@code BEGIN}
 * @param isComplete whether it has its {@code END} line
 */
record PemBlock(String label, String body, boolean isComplete) {

  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN ([A-Z0-9 ]{1,40})-----(.*?)(?:(-----END \\1-----)|(?=-----BEGIN )|\\z)",
          Pattern.DOTALL);

  /** A certificate that is commented out must not be trusted. */
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\h*(#|;|//\\h*-----).*");

  /** The blocks in a file. The text around them may be in any encoding. */
  static List<PemBlock> all(byte[] file) {
    return BLOCK
        .matcher(COMMENT.matcher(UserBytes.ascii(file)).replaceAll(""))
        .results()
        .map(found -> new PemBlock(found.group(1), found.group(2), found.group(3) != null))
        .toList();
  }

  /** Says what a file holds, and how to convert it. Never quotes its content. */
  static String describe(byte[] file) {
    var labels = all(file).stream().map(PemBlock::label).distinct().toList();
    if (!labels.isEmpty()) {
      return "only " + String.join(", ", labels);
    }
    String start = HexFormat.of().formatHex(file, 0, Math.min(8, file.length));
    if (start.matches("30(80|81..|82....|83......)020103.*")) {
      return "a PKCS#12 key store; extract its parts with 'openssl pkcs12 -nodes'";
    }
    if (start.matches("(feedfeed|cececece).*")) {
      return "a Java key store; convert it with 'keytool -importkeystore' and 'openssl pkcs12'";
    }
    if (start.matches("30(8[0-3]|..0201).*")) {
      return "binary data (DER); convert it with 'openssl pkey' or 'openssl x509' and '-inform DER'";
    }
    String text = UserBytes.ascii(file).strip();
    if (text.startsWith("LS0tLS1CRUdJT")) {
      return "PEM that is encoded in Base64 again; decode it with 'base64 -d'";
    }
    return text.isEmpty() ? "an empty file" : "no line with -----BEGIN";
  }

  boolean isEncrypted() {
    return label.startsWith("ENCRYPTED ") || body.contains("4,ENCRYPTED");
  }

  /** The decoded body. Its line ends may be written as {@code \n}, as in JSON. */
  byte[] bytes(Path file) {
    String expected = "expected a whole " + label + " in " + file + ", got: one ";
    if (!isComplete) {
      throw new IllegalArgumentException(expected + "without its END line");
    }
    try {
      return Base64.getDecoder().decode(body.replaceAll("\\\\[rn]|[\\h\\v]", ""));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(expected + "that is not Base64");
    }
  }

  @Override
  public String toString() {
    return label;
  }
}
