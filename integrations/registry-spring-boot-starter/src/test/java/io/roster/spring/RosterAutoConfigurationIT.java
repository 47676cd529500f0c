package io.roster.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.spring.TallyApplication.Count;
import io.roster.spring.TallyApplication.Signature;
import io.roster.spring.TallyApplication.Tally;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.sqlite.SQLiteDataSource;

class RosterAutoConfigurationIT {

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(RosterAutoConfiguration.class));

  @Configuration(proxyBeanMethods = false)
  static class Injected {
    @Bean
    WorkerType<Integer, Count, String> tally(Signature signature) {
      return WorkerType.perId("tally", Tally.class, worker -> new Tally(signature));
    }
  }

  @Test
  void a_node_with_its_own_options_runs_injected_workers_and_survives_a_pause_of_the_context() {
    runner
        .withBean(NodeOptions.class, () -> NodeOptions.loopback("own").withStore("memory"))
        .withBean(Signature.class, () -> new Signature("call "))
        .withUserConfiguration(Injected.class)
        .run(
            context -> {
              var type = new Injected().tally(new Signature(""));
              context.getSourceApplicationContext().pause();
              context.getSourceApplicationContext().restart();

              String reply = context.getBean(Workers.class).worker(type, "x").call(Count::new);

              assertThat(reply).isEqualTo("call 1");
              assertThat(context.getBean(RosterNode.class).id().name().value()).isEqualTo("own");
            });
  }

  @ParameterizedTest
  @CsvSource({
    "unrelated=1, 1.0",
    "spring.application.version=2.0, 2.0",
    "roster.app-version=3.0, 3.0"
  })
  void a_node_has_the_version_of_the_build_unless_a_property_sets_one(
      String property, String version) {
    var build = new Properties();
    build.setProperty("version", "1.0");
    runner
        .withBean(BuildProperties.class, () -> new BuildProperties(build))
        .withPropertyValues("roster.name=a", "roster.port=0", property)
        .run(
            context ->
                assertThat(context.getBean(RosterNode.class).options().appVersion())
                    .isEqualTo(version));
  }

  @Test
  void the_workers_bean_calls_a_declared_worker_without_waiting() {
    var type =
        WorkerType.of(
            "declared", Tally.class, String.class, (_, text) -> new Tally(new Signature(text)));
    runner
        .withBean(NodeOptions.class, () -> NodeOptions.loopback("own").withStore("memory"))
        .withBean(WorkerType.class, () -> type)
        .run(
            context -> {
              var _ = context.getBean(RosterNode.class).fleet().start("tally", type, "call ");

              var tally = context.getBean(Workers.class).worker(type, "tally");

              assertThat(tally.callAsync(Count::new).join()).isEqualTo("call 1");
            });
  }

  @Test
  void a_node_and_a_client_record_spans_with_the_bean_of_the_application() {
    var spans = InMemorySpanExporter.create();
    var tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    var type = new Injected().tally(new Signature(""));
    var traced =
        runner
            .withBean(WorkerType.class, () -> type)
            .withBean(
                OpenTelemetry.class,
                () -> OpenTelemetrySdk.builder().setTracerProvider(tracers).build());
    Duration patience = Duration.ofMinutes(1);

    traced
        .withBean(NodeOptions.class, () -> NodeOptions.loopback("own").withStore("memory"))
        .run(
            node -> {
              int port = node.getBean(RosterNode.class).linkAddress().getPort();
              traced
                  .withPropertyValues("roster.client.addresses=localhost:" + port)
                  .run(
                      client -> {
                        assertThat(client.getBean(RosterClient.class).awaitConnected(patience))
                            .isTrue();
                        client
                            .getBean(Workers.class)
                            .worker(type, "x")
                            .call(Count::new, patience)
                            .orElseThrow();

                        await()
                            .atMost(patience)
                            .untilAsserted(
                                () ->
                                    assertThat(spans.getFinishedSpanItems())
                                        .map(SpanData::getName)
                                        .contains("call tally", "handle Count"));
                      });
            });
  }

  @Test
  void a_client_starts_without_a_cluster_and_without_the_libraries_of_a_node() {
    runner
        .withClassLoader(
            new FilteredClassLoader(
                "io.roster.node", "io.micrometer", "org.springframework.boot.health"))
        .withPropertyValues("roster.client.addresses[0]=127.0.0.1:1")
        .run(context -> assertThat(context).hasSingleBean(RosterClient.class));
  }

  @Test
  void a_state_in_the_data_source_outlasts_the_application(@TempDir Path folder) {
    String url = "jdbc:sqlite:" + folder.resolve("app.db");
    var node =
        nodeWithDataSource(url)
            .withBean(Signature.class, () -> new Signature("call "))
            .withUserConfiguration(Injected.class);
    var type = new Injected().tally(new Signature(""));
    var replies = new ArrayList<String>();

    for (String store : List.of("roster.use-data-source=true", "roster.store=" + url)) {
      node.withPropertyValues(store)
          .run(
              context ->
                  replies.add(context.getBean(Workers.class).worker(type, "x").call(Count::new)));
    }

    assertThat(replies).containsExactly("call 1", "call 2");
  }

  @Test
  void the_data_source_is_used_only_on_request_and_not_together_with_a_url() {
    var node = nodeWithDataSource("jdbc:sqlite::memory:");

    node.run(context -> assertThat(storeOf(context.getBean(RosterNode.class))).isEmpty());
    node.withPropertyValues("roster.use-data-source=true", "roster.store=jdbc:sqlite:other.db")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("got: both"));
  }

  @Test
  void workers_need_a_chosen_store_and_the_refusal_offers_the_data_source(@TempDir Path folder) {
    nodeWithDataSource("jdbc:sqlite:" + folder.resolve("app.db"))
        .withBean(Signature.class, () -> new Signature("call "))
        .withUserConfiguration(Injected.class)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("roster.store=memory", "roster.use-data-source=true"));

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void the_data_source_is_also_used_with_options_of_the_application(@TempDir Path folder) {
    nodeWithDataSource("jdbc:sqlite:" + folder.resolve("own.db"))
        .withBean(NodeOptions.class, () -> NodeOptions.loopback("own"))
        .withPropertyValues("roster.use-data-source=true")
        .run(context -> assertThat(storeOf(context.getBean(RosterNode.class))).isPresent());
  }

  private static Optional<StoreStatus> storeOf(RosterNode node) {
    return ((NodeFleet) node.fleet()).admin().storeStatus();
  }

  private ApplicationContextRunner nodeWithDataSource(String url) {
    var dataSource = new SQLiteDataSource();
    dataSource.setUrl(url);
    return runner
        .withBean(DataSource.class, () -> dataSource)
        .withPropertyValues("roster.name=a", "roster.port=0");
  }

  @ParameterizedTest
  @CsvSource({"false", "no"})
  void roster_can_be_turned_off(String no) {
    runner
        .withPropertyValues("roster.enabled=" + no)
        .run(context -> assertThat(context).doesNotHaveBean(Workers.class));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          other=1 | roster.name for a node, roster.client.addresses for a client
          roster.name=a roster.client.addresses=h:1 | got: both
          roster.name=a roster.cluster.seed=h:1 | got: roster.cluster.seed
          roster.name=a roster.weight=heavy | option roster.weight: expected a whole number
          roster.name=a roster.port=70000 | option roster.port: expected 0 (any) to 65235
          roster.name=a roster.listen.bind=0.0.0.0 roster.listen.advertise=10.0.0.1 | secret
          roster.name=a roster.port=0 roster.quorum.voters=a | option roster.data-dir: expected a directory
          roster.client.addresses=localhost | expected host:port
          roster.client.addresses=h:1 roster.cluster.cert=/x | got: roster.cluster.cert
          roster.client.addresses=h:1 roster.cluster.client-secret-file=/none | got: /none
          roster.name=a roster.port=0 roster.cluster.seeds=127.0.0.1:1 roster.quorum.voters=b,c,d roster.ready-within=0s | ready within 0 s (roster.ready-within), got:
          """)
  void a_wrong_configuration_fails_with_what_was_expected(String properties, String message) {
    runner
        .withPropertyValues(properties.split(" ", -1))
        .run(
            context ->
                assertThat(
                        new RosterStartupException.Analyzer()
                            .analyze(requireNonNull(context.getStartupFailure())))
                    .extracting("description")
                    .asString()
                    .contains(message));
  }
}
