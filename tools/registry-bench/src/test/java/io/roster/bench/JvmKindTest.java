package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JvmKindTest {
  @Test
  void a_peer_gets_the_same_pages_as_a_node() {
    var properties = Map.of("roster.node.options", "-Dpages");

    assertThat(JvmKind.values())
        .allMatch(kind -> kind.options(properties::get).contains("-Dpages"));
  }

  @Test
  void each_kind_of_node_gets_its_own_options_and_a_peer_gets_none(@TempDir Path folder)
      throws Exception {
    Path node = Files.writeString(folder.resolve("node"), "-Da # not -Dc\n\n   -Db\n");

    var properties =
        Map.of(
            "roster.node.args",
            node.toString(),
            "roster.modules.options",
            "-Dlate",
            "roster.registry.options",
            "-Dextra",
            "roster.registry.tls.options",
            "-Dtls");

    assertThat(JvmKind.REGISTRY.options(properties::get)).endsWith("-Da", "-Db", "-Dextra");
    assertThat(JvmKind.TLS_REGISTRY.options(properties::get)).endsWith("-Da", "-Db", "-Dtls");
    assertThat(JvmKind.NODE.options(properties::get)).endsWith("-Da", "-Db", "-Dlate");
    assertThat(JvmKind.PLAIN.options(properties::get))
        .isEqualTo(JvmKind.REGISTRY.options(_ -> null));
  }
}
