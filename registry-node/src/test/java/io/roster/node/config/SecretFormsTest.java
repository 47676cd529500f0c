package io.roster.node.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each way to give a secret yields the secret that release 7 reads, or a refusal with the cause.
 * Never change an expected secret: a node with that form could no longer join its cluster.
 */
class SecretFormsTest {

  private static final String MARK = "\uFEFF";

  @TempDir private Path folder;

  static Stream<Arguments> files() {
    return Stream.of(
        arguments("hunter2", "hunter2"),
        arguments("hunter2\n", "hunter2"),
        arguments("hunter2\r\n", "hunter2"),
        arguments("hunter2\rsecond\r", "hunter2"),
        arguments("\r\n \n\t hunter2 \r\nsecond\r\n", "hunter2"),
        arguments("hunter 2 # note\n", "hunter 2 # note"),
        arguments("\"hunter2\"\n", "\"hunter2\""),
        arguments("“hunter2”\n", "“hunter2”"),
        arguments("hunter2\u00A0\n", "hunter2\u00A0"),
        arguments("hunter2é漢😀\n", "hunter2é漢😀"),
        arguments("hunter2e\u0301\n", "hunter2e\u0301"),
        arguments(MARK + "hunter2\n", "hunter2"),
        arguments(" " + MARK + "hunter2\n", MARK + "hunter2"));
  }

  @ParameterizedTest
  @MethodSource("files")
  void a_file_keeps_its_secret_in_each_encoding(String text, String secret) throws IOException {
    for (byte[] saved : encodings(text)) {
      String file = Files.write(folder.resolve("secret"), saved).toString();

      assertThat(secrets(Path.of(""), variables("_FILE", file))).containsOnly(secret);
    }
  }

  static Stream<Arguments> values() {
    return Stream.of(
        arguments("hunter2", "hunter2", "hunter2"),
        arguments(MARK + MARK + "hunter2", "hunter2", "hunter2"),
        arguments("hunter2\r\n", "hunter2\r\n", "hunter2"),
        arguments(" hunter2 ", " hunter2 ", "hunter2"),
        arguments(" " + MARK + "hunter2", " " + MARK + "hunter2", "hunter2"),
        arguments("'hunter2'", "'hunter2'", "'hunter2'"),
        arguments("$HOME/hunter2", "$HOME/hunter2", "$HOME/hunter2"),
        arguments("hunter2é漢", "hunter2é漢", "hunter2é漢"),
        arguments("hunter2\uFFFD", "hunter2\uFFFD", "hunter2\uFFFD"));
  }

  @ParameterizedTest
  @MethodSource("values")
  void a_variable_keeps_its_secret(String value, String secret, String token) {
    assertThat(secrets(Path.of(""), variables("", value))).containsExactly(secret, token, secret);
  }

  static Stream<Arguments> options() {
    String key = "roster.cluster.secret";
    return Stream.of(
        arguments("a.conf", key + " = hunter 2  # note\r\n", "hunter 2"),
        arguments("a.conf", key + " = \" hunter2é\\n\"\r\n", " hunter2é\n"),
        arguments("a.conf", key + " = 'hunter2'\r\n", "'hunter2'"),
        arguments("a.conf", key + " = 0012.50\r\n", "0012.50"),
        arguments("a.conf", key + " = \"\"\"hunter\r\n2\"\"\"\r\n", "hunter\r\n2"),
        arguments("a.conf", "# note\r" + key + " = hunter2\r", "hunter2"),
        arguments("a.json", "{\"" + key + "\": \"hunter2\\u00e9 \"}\r\n", "hunter2é "),
        arguments("a.yaml", key + ": hunter//2é # note\r\n", "hunter//2é"),
        arguments("a.yaml", key + ": ' hunter2'\r\n", " hunter2"),
        arguments("a.yaml", key + ": |\r\n  hunter2\r\n", "hunter2\n"),
        arguments("config", key + ": hunter//2\r\n", "hunter"),
        arguments("config", "roster:\r\n  cluster.secret: hunter//2\r\n", "hunter//2"),
        arguments("a.properties", key + " = \"hunter2é\" \r\n", "\"hunter2é\" "));
  }

  @ParameterizedTest
  @MethodSource("options")
  void an_option_keeps_its_secret_in_each_encoding(String name, String text, String secret)
      throws IOException {
    for (byte[] saved : encodings(text)) {
      assertThat(secrets(Files.write(folder.resolve(name), saved), Map.of())).startsWith(secret);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ISO-8859-1, false, Latin-1",
    "UTF-16LE, false, unmarked UTF-16",
    "UTF-16BE, false, unmarked UTF-16",
    "UTF-32LE, true, UTF-32",
    "UTF-32BE, false, UTF-32"
  })
  void another_encoding_is_refused(Charset charset, boolean hasMark, String cause)
      throws IOException {
    String secret = cause.equals("Latin-1") ? "hunter2é" : "hunter2";
    String text = (hasMark ? MARK : "") + "roster.cluster.secret = " + secret;
    Path file = Files.writeString(folder.resolve("a.conf"), text, charset);

    for (ThrowingCallable read :
        List.<ThrowingCallable>of(
            () -> secrets(file, Map.of()),
            () -> secrets(Path.of(""), variables("_FILE", file.toString())))) {
      assertThatThrownBy(read)
          .hasMessageContainingAll(file.toString(), cause)
          .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain("hunter"));
    }
  }

  private static List<byte[]> encodings(String text) {
    return List.of(
        text.getBytes(UTF_8),
        (MARK + text).getBytes(UTF_8),
        (MARK + text).getBytes(UTF_16LE),
        (MARK + text).getBytes(UTF_16BE));
  }

  private static Map<String, String> variables(String suffix, String value) {
    return Map.of(
        "ROSTER_CLUSTER_SECRET" + suffix, value,
        "ROSTER_ADMIN_TOKEN" + suffix, value,
        "ROSTER_STORE_PASSWORD" + suffix, value);
  }

  /** The cluster secret, the admin token and the store's password. */
  private static List<String> secrets(Path config, Map<String, String> environment) {
    var options = OptionsReader.layered(config, environment, Map.of("roster.name", "a")).node();
    return List.of(
        options.security().secret().orElseThrow().text(),
        options.adminToken(),
        options.storePassword());
  }
}
