package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.internal.input.Secrets;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.node.LogLines;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretOptionsTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_byte_order_mark_is_no_part_of_a_secret(Charset charset) throws IOException {
    String file = file("\uFEFFhunter2\r\n", charset);

    var options =
        read(
            Map.of(
                "ROSTER_CLUSTER_SECRET_FILE", file,
                "ROSTER_ADMIN_TOKEN_FILE", file,
                "ROSTER_STORE_PASSWORD_FILE", file));

    assertThat(options.security().secret().text()).isEqualTo("hunter2");
    assertThat(options.adminToken()).isEqualTo("hunter2");
    assertThat(options.storePassword()).isEqualTo("hunter2");
    assertThat(secret("ROSTER_CLUSTER_SECRET", "\uFEFFhunter2")).isEqualTo("hunter2");
  }

  @Test
  void a_space_before_the_mark_keeps_the_secret_of_older_nodes() throws IOException {
    String file = file(" \uFEFFhunter2\n", StandardCharsets.UTF_8);

    assertThat(secret("ROSTER_CLUSTER_SECRET_FILE", file)).isEqualTo("\uFEFFhunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2\n", " hunter2", "\"hunter2\"", "${hunter2}", "hunter2\uFFFD"})
  void what_looks_accidental_stays_in_the_secret_and_logs_a_warning(String value) {
    try (var log = new LogLines(Secrets.class)) {
      assertThat(secret("ROSTER_CLUSTER_SECRET", value)).isEqualTo(value);
      assertThat(log.all())
          .singleElement()
          .asString()
          .startsWith("WARN option roster.cluster.secret: ")
          .doesNotContain("hunter2");
    }
  }

  @Test
  void a_file_in_latin_1_is_refused_and_not_quoted() throws IOException {
    String file = file("hunter2é", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> secret("ROSTER_CLUSTER_SECRET_FILE", file))
        .hasMessageContaining("Latin-1")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void a_file_of_gossip_keys_may_have_a_mark_comments_and_quotes() throws IOException {
    var key = GossipKey.generate();
    String file =
        file("\uFEFF# keys\r\n\"" + key.encoded() + "\" # new\r\n", StandardCharsets.UTF_8);

    assertThat(GossipKeyFile.read(Path.of(file)).keys()).containsExactly(key);
  }

  private String file(String text, Charset charset) throws IOException {
    return Files.writeString(folder.resolve("secret"), text, charset).toString();
  }

  private static String secret(String variable, String value) {
    return read(Map.of(variable, value)).security().secret().text();
  }

  private static NodeOptions read(Map<String, String> environment) {
    return OptionsReader.layered(Path.of(""), environment, Map.of("roster.name", "a")).node();
  }
}
