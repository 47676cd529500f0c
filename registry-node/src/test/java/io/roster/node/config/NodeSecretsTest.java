package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.Keyring;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSecretsTest {

  private static final String PUBLIC = "roster-development-only";

  /** What release 7 derives from its default secret in the cluster "roster". */
  private static final GossipKey PUBLIC_KEY =
      GossipKey.parse("PKi1Ur2bHj5vxvQxnZngO+tU5/HrzmRmyPQplFTiSqs=");

  @ParameterizedTest
  @CsvSource({
    // secret, second, client, second client: accepted from nodes, from clients
    "'', '', '', '', user, user",
    "'', '', c, '', user, c",
    "a, '', '', '', a, ''",
    "a, b, c, d, a b, c d",
    "a, a, '', d, a, d",
    "'', b, '', d, user b, user d",
    "PUBLIC, '', '', '', PUBLIC user, user PUBLIC",
    "'', PUBLIC, '', '', user PUBLIC, user PUBLIC",
    "PUBLIC, b, c, '', PUBLIC b, c",
  })
  void a_node_accepts_the_secrets_of_its_options(
      String secret,
      String second,
      String client,
      String secondClient,
      String nodes,
      String clients) {
    var security = read("127.0.0.1", secret, second, client, secondClient);

    var secrets = NodeSecrets.of(security, () -> "user");

    assertThat(text(secrets.ofNodes())).isEqualTo(nodes);
    assertThat(text(secrets.ofClients())).isEqualTo(clients);
    assertThat(secrets.acceptsPublicSecret()).isEqualTo(nodes.contains("PUBLIC"));
  }

  @ParameterizedTest
  @CsvSource({
    "PUBLIC, '', '', '', a public one",
    "sixteen characters, PUBLIC, '', '', a public one",
    "sixteen characters, short, '', '', 5 characters",
    "sixteen characters, '', '', PUBLIC, a public one",
    "sixteen characters, '', '', sixteen characters, the same",
    "sixteen characters, seventeen characters, seventeen characters, '', the same",
  })
  void outside_loopback_a_second_secret_must_be_as_good_as_the_first(
      String secret, String second, String client, String secondClient, String got) {
    assertThatThrownBy(() -> read("0.0.0.0", secret, second, client, secondClient))
        .hasMessageContaining("got: " + got);
  }

  @Test
  void a_secret_gives_the_gossip_key_that_it_gave_in_release_7() {
    var secrets = new NodeSecrets(List.of(new Secret(PUBLIC)), List.of());

    assertThat(secrets.gossipKeys("roster").keys()).containsExactly(PUBLIC_KEY);
  }

  @Test
  void the_public_key_in_a_data_directory_gives_way_to_the_nodes_own() {
    var secrets =
        new NodeSecrets(List.of(new Secret("roster-generated-" + "0".repeat(64))), List.of());
    var installed = GossipKey.generate();

    var keys = secrets.withoutPublicKey(Keyring.of(PUBLIC_KEY, installed), "roster");

    assertThat(keys).isEqualTo(secrets.gossipKeys("roster").with(installed));
  }

  private static ClusterSecurity read(String adminBind, String... secrets) {
    var flags = new HashMap<String, Object>();
    flags.putAll(
        Map.of(
            "roster.name",
            "a",
            "roster.admin.bind",
            adminBind,
            "roster.cluster.unencrypted",
            true));
    var keys = List.of("secret", "second-secret", "client-secret", "second-client-secret");
    for (int i = 0; i < secrets.length; i++) {
      flags.put("roster.cluster." + keys.get(i), secrets[i].replace("PUBLIC", PUBLIC));
    }
    return OptionsReader.layered(Path.of(""), Map.of(), flags).node().security();
  }

  private static String text(List<Secret> secrets) {
    return secrets.stream()
        .map(Secret::text)
        .collect(Collectors.joining(" "))
        .replace(PUBLIC, "PUBLIC");
  }
}
