package io.roster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.net.client.NameEntry;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.env.MapPropertySource;

/**
 * What a node sees of an instance that changes. Registering by hand spares the notice at the end.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistrationChangesIT {

  private static final ConditionFactory EVENTUALLY =
      await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1));

  private RosterNode node;
  private String[] properties;
  private ApplicationContextRunner defaults;
  private ApplicationContextRunner runner;

  /** {@link RegistrationChangesWithVotersIT} repeats these tests in the other modes. */
  NodeMode mode() {
    return NodeMode.DEFAULT;
  }

  @BeforeAll
  void startNode() throws Exception {
    node = mode().start(NodeOptions.loopback("a").withClientOwns("services/"));
    assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
    properties =
        new String[] {
          "spring.application.name=shop",
          "spring.main.web-application-type=none",
          "spring.cloud.service-registry.auto-registration.enabled=false",
          "roster.client.addresses=" + HostPort.of(node.linkAddress()),
          "roster.cloud.enabled=true",
          "roster.cloud.host=127.0.0.1",
          "roster.cloud.port=80"
        };
    defaults =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RosterAutoConfiguration.class))
            .withPropertyValues(properties);
    // Only a SpringApplication reports that it is ready.
    runner = defaults.withPropertyValues("roster.cloud.follow-readiness=false");
  }

  @AfterAll
  void stopNode() {
    node.close();
  }

  @Test
  void the_status_follows_readiness_unless_somebody_has_taken_the_instance_out() {
    defaults.run(
        context -> {
          var shop = Instance.registered(context);
          awaitStatus(shop, "STARTING");
          AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
          awaitStatus(shop, "UP");
          AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
          awaitStatus(shop, "OUT_OF_SERVICE");
          shop.setStatus("UP");
          awaitStatus(shop, "OUT_OF_SERVICE");

          shop.setStatus("DOWN");
          AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
          awaitStatus(shop, "DOWN");
          shop.setStatus("UP");
          awaitStatus(shop, "UP");
        });
  }

  @Test
  void the_cache_and_the_health_indicator_are_off_unless_the_application_asks_for_them() {
    String cache = "spring.cloud.loadbalancer.cache.enabled";
    defaults.run(
        context -> {
          assertThat(context.getEnvironment().getProperty(cache)).isEqualTo("false");
          assertThat(context).doesNotHaveBean("rosterHealthIndicator");
        });
    defaults
        .withPropertyValues(cache + "=true", "management.health.roster.enabled=true")
        .run(
            context -> {
              assertThat(context.getEnvironment().getProperty(cache)).isEqualTo("true");
              assertThat(context).hasBean("rosterHealthIndicator");
            });
    defaults
        .withPropertyValues("management.endpoint.health.group.readiness.include=ping, roster")
        .run(context -> assertThat(context).hasBean("rosterHealthIndicator"));
  }

  @Test
  void the_status_can_ignore_readiness() {
    runner.run(
        context -> {
          var shop = Instance.registered(context);
          AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);
          awaitStatus(shop, "UP");
        });
  }

  @Test
  void a_refresh_announces_valid_changes_and_keeps_what_the_application_has_set() {
    runner.run(
        context -> {
          refresh(context, Map.of("weight", "1", "old", "x"));
          context.getBean(OwnRegistration.class).getMetadata().put("own", "y");
          var shop = Instance.registered(context);
          shop.setStatus("DOWN");

          refresh(context, Map.of("weight", "2", "large", "x".repeat(1024)));
          assertThat(shop.own.getMetadata())
              .isEqualTo(Map.of("weight", "1", "old", "x", "own", "y"));
          refresh(context, Map.of("weight", "50", "new", "z"));
          var expected =
              Map.of(
                  "address",
                  "127.0.0.1:80",
                  "status",
                  "DOWN",
                  "weight",
                  "50",
                  "new",
                  "z",
                  "own",
                  "y");
          EVENTUALLY.untilAsserted(() -> assertThat(announced()).isEqualTo(expected));

          refresh(context, Map.of("status", "out_of_service"));
          awaitStatus(shop, "OUT_OF_SERVICE");
          shop.registry.deregister(shop.own);
          refresh(context, Map.of("weight", "3"));
          awaitStatus(shop, "UNKNOWN");
        });
  }

  @Test
  void a_null_value_in_the_metadata_means_no_key() {
    runner.run(
        context -> {
          var shop = Instance.registered(context);
          shop.own.getMetadata().put("zone", "a");
          shop.own.getMetadata().put("zone", null);
          shop.own.getMetadata().putAll(Collections.singletonMap("rack", null));
          refresh(context, Map.of("weight", "2"));

          EVENTUALLY.untilAsserted(
              () -> assertThat(announced()).containsOnlyKeys("address", "status", "weight"));
        });
  }

  @Test
  void a_refresh_does_not_bring_back_the_initial_status() {
    runner
        .withPropertyValues("roster.cloud.metadata.status=OUT_OF_SERVICE")
        .run(
            context -> {
              var shop = Instance.registered(context);
              shop.setStatus("UP");
              for (int weight = 1; weight <= 10; weight++) {
                refresh(context, Map.of("weight", Integer.toString(weight)));
              }

              EVENTUALLY.untilAsserted(() -> assertThat(announced()).containsEntry("weight", "10"));
              awaitStatus(shop, "UP");
            });
  }

  @Test
  void full_metadata_goes_without_the_url_and_needs_room_to_follow_readiness() {
    var full =
        runner
            .withPropertyValues("roster.cloud.metadata.k=" + "x".repeat(990))
            .withBean("prometheusEndpoint", Object.class);
    full.run(
        context -> {
          context.getBean(OwnRegistration.class).addActuator();
          awaitStatus(Instance.registered(context), "UP");
          EVENTUALLY.untilAsserted(
              () -> assertThat(announced()).containsOnlyKeys("address", "status", "k"));
        });
    full.withPropertyValues("roster.cloud.follow-readiness=true")
        .run(
            context ->
                assertThatThrownBy(() -> Instance.registered(context))
                    .hasMessageContaining("at most 1024 characters"));
  }

  @Test
  void a_stopping_application_ignores_changes() {
    runner.run(
        context -> {
          var shop = Instance.registered(context);
          shop.registry.deregister(shop.own);
          shop.setStatus("DOWN");
          context.close();
          shop.registry.register(shop.own);
          shop.setStatus("UP");
          awaitStatus(shop, "UNKNOWN");
        });
  }

  @Test
  void a_change_without_a_client_is_ignored_with_a_warning() {
    var logger = (Logger) LoggerFactory.getLogger(RosterServiceRegistry.class);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    try {
      runner.run(
          context -> {
            var shop = Instance.registered(context);
            context.getBean(RosterClient.class).close();
            shop.setStatus("DOWN");
            awaitStatus(shop, "UNKNOWN");
          });
      assertThat(log.list).singleElement().asString().contains("cannot announce services/shop/");
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  @Tag("slow")
  void an_exiting_jvm_leaves_the_withdrawal_to_spring(@TempDir Path folder) throws Exception {
    Path log = folder.resolve("log");
    var command =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Exiting.class.getName());
    for (String property : properties) {
      command.command().add("--" + property);
    }
    Process program = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(program.waitFor(3, TimeUnit.MINUTES)).isTrue();
      assertThat(Files.readString(log)).contains("the node saw DOWN during the exit");
    } finally {
      program.destroyForcibly();
    }
  }

  static final class Exiting {
    private Exiting() {}

    public static void main(String[] args) {
      var context = SpringApplication.run(RosterAutoConfiguration.class, args);
      var shop = Instance.registered(context);
      var client = context.getBean(RosterClient.class);
      context.addApplicationListener(
          event -> {
            if (event instanceof ContextClosedEvent) {
              shop.setStatus("DOWN");
              await()
                  .atMost(Duration.ofMinutes(1))
                  .until(
                      () ->
                          client.names("services/shop/").stream()
                              .anyMatch(it -> it.metadata().containsValue("DOWN")));
              System.out.println("the node saw DOWN during the exit");
            }
          });
      System.exit(0);
    }
  }

  @Test
  void an_own_or_discovered_name_that_is_no_host_name_gets_a_warning() {
    var logger = (Logger) LoggerFactory.getLogger(ServiceNames.class);
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (var _ = node.announce("services/a_b/1", Map.of("address", "127.0.0.1:80"))) {
      runner
          .withPropertyValues(
              "spring.application.name=Order Service",
              "spring.cloud.discovery.blocking.enabled=false",
              "spring.cloud.discovery.reactive.enabled=false")
          .run(Instance::registered);
      runner.run(
          context -> {
            awaitStatus(Instance.registered(context), "UP");
            EVENTUALLY.untilAsserted(
                () ->
                    assertThat(log.list)
                        .map(it -> it.getArgumentArray()[0])
                        .containsOnly("Order Service", "a_b"));
          });
    } finally {
      logger.detachAppender(log);
    }
  }

  private record Instance(RosterServiceRegistry registry, OwnRegistration own) {
    static Instance registered(ApplicationContext context) {
      var instance =
          new Instance(
              context.getBean(RosterServiceRegistry.class), context.getBean(OwnRegistration.class));
      instance.registry.register(instance.own);
      return instance;
    }

    void setStatus(String status) {
      registry.setStatus(own, status);
    }
  }

  private void awaitStatus(Instance shop, String status) {
    assertThat(shop.registry.<Map<String, String>>getStatus(shop.own))
        .containsEntry("status", status);
    EVENTUALLY.until(() -> announced().getOrDefault("status", "UNKNOWN"), status::equals);
  }

  private Map<String, String> announced() {
    return node.names("services/shop/").stream()
        .map(NameEntry::metadata)
        .findAny()
        .orElse(Map.of());
  }

  /** The check of examples/services covers the way from Actuator's endpoint to here. */
  private static void refresh(
      ConfigurableApplicationContext context, Map<String, String> metadata) {
    var values = new HashMap<String, Object>();
    metadata.forEach((key, value) -> values.put("roster.cloud.metadata." + key, value));
    context
        .getEnvironment()
        .getPropertySources()
        .addLast(new MapPropertySource("refreshed", values));
    context.getBean(RegistrationUpdates.class).refresh();
  }
}
