package io.roster.spring;

import com.google.common.primitives.Ints;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.roster.net.client.RosterClient;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.worker.RosterModule;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** The beans of an application that calls a cluster from outside. */
@Configuration(proxyBeanMethods = false)
final class ClientBeans {

  private static final String SECRET = "roster.cluster.client-secret";
  private static final String MESSAGE_MAX = "roster.message-max";

  /** Does not wait for a connection, so that the application may start before the cluster. */
  @Bean
  @ConditionalOnMissingBean
  RosterClient rosterClient(
      Environment environment, ObjectProvider<RosterModule> modules, BeanFactory beans) {
    var settings = new RosterSettings(environment);
    if (settings.text("roster.name").isPresent()) {
      throw new RosterStartupException(
          "expected roster.name for a node or roster.client.addresses for a client, got: both");
    }
    settings.refuseUnknownKeys(
        "a client",
        List.of(
            "roster.cluster.name", "roster.cluster.certs", SECRET, SECRET + "-file", MESSAGE_MAX));
    var installed = modules.orderedStream().toList();
    try {
      var builder =
          builder(settings).addresses(String.join(",", settings.list(RosterSettings.ADDRESSES)));
      installed.forEach(builder::module);
      builder.module(new TelemetryModule(beans));
      settings.parse(MESSAGE_MAX, ClientBeans::bytes).ifPresent(builder::messageBytesMax);
      if (!settings.get(RosterSettings.REBALANCING, Bindable.of(Boolean.class)).orElse(true)) {
        builder.withoutRebalancing();
      }
      return builder.open();
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new RosterStartupException(e);
    }
  }

  private static RosterClient.Builder builder(RosterSettings settings) {
    var cluster = settings.parse("roster.cluster.name", UserValues::text).orElse("roster");
    var certs = settings.parse("roster.cluster.certs", UserValues::path);
    if (certs.isPresent()) {
      return RosterClient.builder(cluster, certs.get());
    }
    return secret(settings)
        .map(secret -> RosterClient.builder(LinkOptions.of(cluster, Cookie.of(secret))))
        .orElseGet(() -> RosterClient.builder(cluster));
  }

  /** Accepts the units of a node's option. But as elsewhere in Spring, 32MB means 32MiB. */
  private static int bytes(String size) {
    return Ints.saturatedCast(Quantities.bytes(size.replaceFirst("(?i)([kmg])b\\b", "$1iB")));
  }

  private static Optional<String> secret(RosterSettings settings) {
    String file = SECRET + "-file";
    return settings
        .text(SECRET)
        .map(text -> Secrets.of(SECRET, text))
        .or(() -> settings.parse(file, path -> Secrets.in(file, UserValues.path(path))));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class ClientMetrics {

    @Bean
    MeterBinder rosterMetrics(RosterClient client) {
      return registry ->
          Gauge.builder("roster.client.connected", () -> client.node().isPresent() ? 1 : 0)
              .description("1 if the client is connected to a node")
              .register(registry);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static final class ClientHealth {

    @Bean
    @ConditionalOnEnabledHealthIndicator("roster")
    @ConditionalOnMissingBean(name = "rosterHealthIndicator")
    HealthIndicator rosterHealthIndicator(RosterClient client) {
      return () ->
          client
              .node()
              .map(node -> Health.up().withDetail("node", node.toString()))
              .orElseGet(
                  () ->
                      Health.down()
                          .withDetail("reason", client.refusal().orElse("no node is reachable")))
              .build();
    }
  }
}
