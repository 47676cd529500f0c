package io.roster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.NameEntry;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;

class SpringCloudIT {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  RosterAutoConfiguration.class,
                  UtilAutoConfiguration.class,
                  AutoServiceRegistrationAutoConfiguration.class))
          .withPropertyValues("spring.application.name=caller", "server.address=127.0.0.1");
  private final ApplicationContextRunner client =
      runner.withPropertyValues("roster.cloud.enabled=true", "roster.client.addresses=127.0.0.1:1");
  private final ApplicationContextRunner node =
      runner
          .withPropertyValues("roster.cloud.enabled=true")
          .withBean(NodeOptions.class, () -> NodeOptions.loopback("a").withClientOwns("services/"));

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Web {}

  /** Looks the service up after each event, as a gateway does. */
  static final class Follower implements ApplicationListener<HeartbeatEvent> {
    private final DiscoveryClient discovery;
    volatile List<ServiceInstance> instances = List.of();

    Follower(DiscoveryClient discovery) {
      this.discovery = discovery;
    }

    @Override
    public void onApplicationEvent(HeartbeatEvent event) {
      instances = discovery.getInstances("web");
    }

    List<ServiceInstance> awaitInstances(int count) {
      return await().atMost(PATIENCE).until(() -> instances, seen -> seen.size() == count);
    }
  }

  /** Spring Boot would send the logs of all later tests to standard output. */
  @BeforeAll
  static void keepTheLogging() {
    System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
  }

  @Test
  void a_servlet_application_is_discovered_until_a_second_before_it_closes() {
    checkLifeOf("servlet", node);
  }

  @Test
  @Tag("slow")
  void so_is_a_reactive_application() {
    checkLifeOf("reactive", node);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"VOTERS", "TURNED_ON"})
  void so_is_an_application_in_a_cluster_with_voters(NodeMode mode) throws Exception {
    try (var voter = mode.start(NodeOptions.loopback("voter").withClientOwns("services/"))) {
      var options = mode.beside(voter, NodeOptions.loopback("a").withClientOwns("services/"));
      checkLifeOf(
          "servlet",
          runner
              .withPropertyValues("roster.cloud.enabled=true")
              .withBean(NodeOptions.class, () -> options));
    }
  }

  private static void checkLifeOf(String type, ApplicationContextRunner callers) {
    callers
        .withBean(Follower.class)
        .run(
            caller -> {
              var follower = caller.getBean(Follower.class);
              var closedAt = new AtomicLong();
              long closingAt;
              try (var web = startWeb(type, caller.getBean(RosterNode.class))) {
                var environment = web.getEnvironment();
                String management = environment.getRequiredProperty("local.management.port");
                String address = "127.0.0.1:" + environment.getProperty("local.server.port");
                var instance = follower.awaitInstances(1).getFirst();
                assertThat(instance.getUri()).hasToString("http://" + address);
                assertThat(instance.getMetadata())
                    .isEqualTo(
                        Map.of(
                            "address",
                            address,
                            "status",
                            "UP",
                            "zone",
                            "east",
                            "management.port",
                            management));
                var reactive = caller.getBean(ReactiveDiscoveryClient.class);
                assertThat(reactive.getInstances("web").toIterable()).containsExactly(instance);
                assertThat(reactive.getServices().toIterable()).containsExactly("web");

                assertThat(postStatus(management, "OFF", "UP")).isEqualTo(400);
                setStatus(management, "OUT_OF_SERVICE");
                follower.awaitInstances(0);
                setStatus(management, "UP");
                follower.awaitInstances(1);

                web.addApplicationListener(
                    event -> {
                      if (event instanceof ContextClosedEvent && event.getSource().equals(web)) {
                        long now = System.nanoTime();
                        follower.awaitInstances(0);
                        closedAt.set(now);
                      }
                    });
                closingAt = System.nanoTime();
              }
              assertThat(Duration.ofNanos(closedAt.get() - closingAt))
                  .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
            });
  }

  @Test
  void a_node_announces_the_configured_address_and_keeps_its_status_when_it_registers_again() {
    node.withPropertyValues(
            "roster.cloud.host=::1",
            "roster.cloud.port=8443",
            "roster.cloud.instance-id=one",
            "server.ssl.bundle=web")
        .run(
            context -> {
              var registry = context.getBean(RosterServiceRegistry.class);
              var own = context.getBean(OwnRegistration.class);

              registry.setStatus(own, "down");
              own.getMetadata().put("version", "2");
              registry.register(own);

              var expected =
                  Map.of(
                      "address", "[::1]:8443", "secure", "true", "status", "DOWN", "version", "2");
              await()
                  .atMost(PATIENCE)
                  .untilAsserted(
                      () ->
                          assertThat(context.getBean(RosterNode.class).names("services/caller/one"))
                              .map(NameEntry::metadata)
                              .containsExactly(expected));
              assertThatThrownBy(() -> registry.setStatus(own, "OFF"))
                  .hasMessageContaining("got: OFF");
            });
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"servlet, ''", "reactive, ''", "servlet, 0"})
  void the_announced_url_serves_the_metrics(String type, String managementPort) throws Exception {
    try (var web =
        new SpringApplicationBuilder(Web.class)
            .properties(
                "spring.application.name=web",
                "spring.main.web-application-type=" + type,
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=0",
                "server.servlet.context-path=/context",
                "spring.mvc.servlet.path=/mvc",
                "spring.webflux.base-path=/flux",
                "management.server.port=" + managementPort,
                "management.server.base-path=/apart",
                "management.endpoints.web.base-path=/manage/",
                "management.endpoints.web.path-mapping.prometheus=prom",
                "management.endpoints.web.exposure.include=prometheus",
                "roster.client.addresses=127.0.0.1:1",
                "roster.cloud.enabled=true")
            .run()) {
      String url = web.getBean(OwnRegistration.class).getMetadata().get("actuator.prometheus");
      try (var metrics = URI.create(url).toURL().openStream()) {
        assertThat(metrics.readAllBytes()).asString().contains("roster_client_connected");
      }
    }
  }

  @Test
  void without_the_property_there_are_no_beans_for_spring_cloud() {
    runner
        .withPropertyValues("roster.client.addresses=127.0.0.1:1")
        .run(context -> assertThat(parts(context)).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "discovery, ''",
    "discovery.blocking, ReactiveDiscoveryClient ServiceRegistry AutoServiceRegistration",
    "discovery.reactive, DiscoveryClient ServiceRegistry AutoServiceRegistration",
    "service-registry, DiscoveryClient ReactiveDiscoveryClient",
    "service-registry.auto-registration, DiscoveryClient ReactiveDiscoveryClient ServiceRegistry"
  })
  void the_usual_properties_turn_each_part_off(String part, String left) {
    client
        .withPropertyValues("spring.cloud." + part + ".enabled=false")
        .run(context -> assertThat(parts(context)).isEqualTo(left));
  }

  @Test
  void it_registers_beside_another_registry() {
    var other = new AutoServiceRegistration() {};
    client
        .withPropertyValues("roster.cloud.port=80")
        .withBean("other", AutoServiceRegistration.class, () -> other)
        .run(
            context -> {
              assertThat(context.getBean(AutoServiceRegistration.class)).isSameAs(other);
              assertThat(context.getBean(RegistrationLifetime.class).isRunning()).isTrue();
            });
  }

  @Test
  void a_restarted_context_has_its_new_management_port() {
    client
        .withPropertyValues("local.server.port=80", "local.management.port=81")
        .run(
            context -> {
              context.stop();
              TestPropertyValues.of("local.management.port=82").applyTo(context);
              context.start();

              assertThat(context.getBean(OwnRegistration.class).getMetadata())
                  .containsEntry("management.port", "82");
            });
  }

  @Test
  void the_property_needs_spring_cloud() {
    client
        .withClassLoader(new FilteredClassLoader(ServiceInstance.class))
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("expected the dependency spring-cloud-commons"));
  }

  @ParameterizedTest
  @CsvSource({
    "spring.application.name=, (spring.application.name)",
    "spring.application.name=a/b, without a slash",
    "roster.cloud.host=http://a, expected an address as host:port",
    "roster.cloud.port=0, roster.cloud.port: expected 1 to 65535",
    "roster.cloud.ttl=2h, roster.cloud.ttl: expected 1 s to 1 h",
    "roster.cloud.follow-readiness=maybe, option roster.cloud.follow-readiness",
    "roster.cloud.hots=a, got: roster.cloud.hots"
  })
  void a_wrong_property_fails_the_start(String property, String message) {
    client
        .withPropertyValues("roster.cloud.port=80", property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
  }

  private static String parts(ApplicationContext context) {
    var types =
        List.of(
            DiscoveryClient.class,
            ReactiveDiscoveryClient.class,
            ServiceRegistry.class,
            AutoServiceRegistration.class);
    return String.join(
        " ",
        types.stream()
            .filter(type -> context.getBeanNamesForType(type).length > 0)
            .map(Class::getSimpleName)
            .toList());
  }

  private static ConfigurableApplicationContext startWeb(String type, RosterNode node) {
    return new SpringApplicationBuilder(Web.class)
        .properties(
            "spring.application.name=web",
            "spring.main.web-application-type=" + type,
            "spring.main.banner-mode=off",
            "server.address=127.0.0.1",
            "server.port=0",
            "management.server.address=127.0.0.1",
            "management.server.port=0",
            "management.endpoints.web.exposure.include=serviceregistry",
            "roster.client.addresses=" + HostPort.of(node.linkAddress()),
            "roster.cloud.enabled=true",
            "roster.cloud.ttl=5m",
            "roster.cloud.metadata.zone=east")
        .run();
  }

  private static void setStatus(String port, String status)
      throws IOException, InterruptedException {
    assertThat(postStatus(port, status, status)).isBetween(200, 299);
  }

  /** Returns the HTTP status, and checks that the instance then has the {@code expected} one. */
  private static int postStatus(String port, String status, String expected)
      throws IOException, InterruptedException {
    String json = "{\"status\":\"" + status + "\"}";
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/serviceregistry"))
            .header("Content-Type", "application/json");
    try (var http = HttpClient.newHttpClient()) {
      var response =
          http.send(
              request.POST(HttpRequest.BodyPublishers.ofString(json)).build(),
              HttpResponse.BodyHandlers.discarding());
      assertThat(http.send(request.GET().build(), HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo(json.replace(status, expected));
      return response.statusCode();
    }
  }
}
