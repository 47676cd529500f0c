package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(240)
class AppVersionIT {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void each_node_shows_the_version_of_its_jar_unless_one_is_set(boolean hasVoter) throws Exception {
    Path jar =
        ModuleJar.write(
            folder.resolve("shop.jar"),
            Map.of("META-INF/MANIFEST.MF", "Implementation-Version: 1.4.0\n"));
    var canary = options("b", hasVoter, jar).withAppVersion("1.5.0-canary");

    try (var a = RosterNode.builder(options("a", hasVoter, jar)).withModulesFound().start();
        var b =
            RosterNode.builder(canary.withSeeds(List.of(HostPort.of(a.gossipAddress()))))
                .withModulesFound()
                .start()) {
      for (RosterNode node : List.of(a, b)) {
        await()
            .atMost(Duration.ofMinutes(1))
            .untilAsserted(
                () ->
                    assertThat(node.view().members().members())
                        .map(MemberRow::appVersion)
                        .containsExactly("1.4.0", "1.5.0-canary"));
      }
      var metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      a.metrics().bindTo(metrics);
      assertThat(metrics.scrape()).containsPattern("roster_app_info\\{.*version=\"1.4.0\"} 1");
    }
  }

  private NodeOptions options(String name, boolean hasVoter, Path jar) {
    var options = NodeOptions.loopback(name).withModules(List.of(jar));
    return hasVoter ? options.withQuorum("a").withDataDirectory(folder.resolve(name)) : options;
  }
}
