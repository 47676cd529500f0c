package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;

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
