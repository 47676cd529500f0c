package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.NameEntry;
import io.roster.net.client.RosterClient;
import io.roster.net.tls.Certificates;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startables;

/** Runs the registry of the deployment guide, and the single container of the testing guide. */
@Requires(Requirement.DOCKER)
@Tag("slow")
@Timeout(900)
class ContainerRegistryIT {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  @TempDir private Path credentials;

  @Test
  void a_name_and_a_lock_outlive_the_kill_of_the_container_that_granted_them() throws Exception {
    try (var compose = new ComposeContainers(ComposeFile.REGISTRY)) {
      copyCredentials(compose.run("secret"));
      var names = List.of("a", "b", "c");
      var nodes =
          List.<GenericContainer<?>>of(compose.node("a"), compose.node("b"), compose.node("c"));
      Startables.deepStart(nodes).join();

      try (var holder = client(nodes);
          var rival = client(nodes)) {
        var held = patiently(() -> holder.lease(TIME_TO_LIVE));
        assertThat(patiently(() -> held.register("services/web", Map.of("address", "web:80"))))
            .isTrue();
        long token = patiently(() -> held.lock("backup", PATIENCE)).orElseThrow();

        int victim = names.indexOf(patiently(() -> holder.node().orElseThrow()).name().value());
        kill(nodes.get(victim));

        // This is granted only after the others have given the killed node up.
        var wanted = patiently(() -> rival.lease(TIME_TO_LIVE));
        assertThat(patiently(() -> wanted.register("services/new", Map.of()))).isTrue();
        assertThat(patiently(() -> wanted.register("services/web", Map.of()))).isFalse();
        assertThat(patiently(() -> wanted.lock("backup", Duration.ZERO))).isEmpty();
        assertThat(patiently(() -> namesOverHttps(nodes.get((victim + 1) % 3)))).contains("web:80");
        assertThat(held.isAlive()).isTrue();

        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> held.unlock("backup"));
        assertThat(patiently(() -> wanted.lock("backup", PATIENCE)).orElseThrow())
            .isGreaterThan(token);
      }
    }
  }

  /** The region must compile on Java 21. */
  @Test
  void an_application_tests_against_one_container() {
    String image = NodeImage.build();
    // @start region=one
    try (var roster = new GenericContainer<>(image)) {
      roster
          .withCommand("node --name a --quorum a --client-owns=* --unencrypted --ready-within 0")
          .withEnv("ROSTER_CLUSTER_SECRET", "the secret of the test's node")
          .withEnv("ROSTER_CLUSTER_CLIENT_SECRET", "the secret of the test's clients")
          .withExposedPorts(7101)
          .waitingFor(Wait.forLogMessage("node .* is ready.*", 1))
          .withStartupTimeout(Duration.ofMinutes(3))
          .start();

      try (var client =
          RosterClient.builder("roster", "the secret of the test's clients")
              .address(roster.getHost(), roster.getMappedPort(7101))
              .withoutDiscovery()
              .connect()) {
        client.lease(Duration.ofMinutes(1)).register("services/web", Map.of());

        assertThat(client.names("services/")).map(NameEntry::name).containsExactly("services/web");
      }
    }
    // @end
  }

  private void copyCredentials(GenericContainer<?> from) {
    for (var file : List.of("tls.crt", "tls.key", "ca.crt", "http-token")) {
      from.copyFileFromContainer(
          "/etc/roster-client/" + file, credentials.resolve(file).toString());
    }
  }

  private RosterClient client(List<GenericContainer<?>> nodes) {
    var builder = RosterClient.builder("roster", credentials).withoutDiscovery();
    nodes.forEach(node -> builder.address(node.getHost(), node.getMappedPort(7101)));
    return builder.open();
  }

  private static void kill(GenericContainer<?> node) {
    node.getDockerClient().killContainerCmd(node.getContainerId()).exec();
    await().atMost(PATIENCE).until(() -> !node.isRunning());
  }

  private String namesOverHttps(GenericContainer<?> node) throws IOException {
    var uri =
        URI.create("https://%s:%d/v1/names".formatted(node.getHost(), node.getMappedPort(7401)));
    var connection = (HttpsURLConnection) uri.toURL().openConnection();
    connection.setSSLSocketFactory(Certificates.in(credentials).context().getSocketFactory());
    connection.setHostnameVerifier((_, session) -> Certificates.isNode(session));
    connection.setRequestProperty(
        "Authorization", "Bearer " + Files.readString(credentials.resolve("http-token")).strip());
    try (var body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the first answer. Requests fail while the cluster changes. */
  private static <T> T patiently(Callable<T> request) {
    return await().atMost(PATIENCE).ignoreExceptions().until(request, _ -> true);
  }
}
