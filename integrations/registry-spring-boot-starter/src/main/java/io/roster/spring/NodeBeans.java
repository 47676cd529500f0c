package io.roster.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.NoStoreException;
import io.roster.worker.ObjectSource;
import io.roster.worker.RosterModule;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.info.BuildProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** The beans of an application that is a node. */
@Configuration(proxyBeanMethods = false)
final class NodeBeans {

  @Bean
  @ConditionalOnMissingBean({NodeOptions.class, RosterNode.class})
  NodeOptions rosterNodeOptions(Environment environment) {
    return NodeProperties.read(new RosterSettings(environment));
  }

  private static NodeOptions withDataSource(NodeOptions options, ApplicationContext context) {
    var settings = new RosterSettings(context.getEnvironment());
    if (!settings.get(RosterSettings.USE_DATA_SOURCE, Bindable.of(Boolean.class)).orElse(false)
        || options.storeDataSource().isPresent()) {
      return options;
    }
    if (options.hasStore()) {
      throw new RosterStartupException(
          "expected either roster.store or roster.use-data-source=true, got: both");
    }
    ObjectProvider<DataSource> dataSources = context.getBeanProvider(DataSource.class);
    DataSource dataSource = dataSources.getIfUnique();
    if (dataSource == null) {
      throw new RosterStartupException(
          "expected one DataSource bean, or a primary one, for roster.use-data-source=true, got: "
              + dataSources.stream().count());
    }
    return options.withStore(dataSource);
  }

  /** Spring Boot takes {@code spring.application.version} from the manifest of the main class. */
  private static NodeOptions withVersion(NodeOptions options, ApplicationContext context) {
    // Unlike the environment, the binder does not throw for a placeholder that it cannot resolve.
    var declared =
        Binder.get(context.getEnvironment()).bind("spring.application.version", String.class);
    return Optional.ofNullable(declared.orElse(null))
        .or(() -> versionOfBuild(context))
        .map(options::withFoundAppVersion)
        .orElse(options);
  }

  private static Optional<String> versionOfBuild(ApplicationContext context) {
    return Optional.ofNullable(context.getBeanProvider(BuildProperties.class).getIfUnique())
        .map(BuildProperties::getVersion);
  }

  @Bean
  @ConditionalOnMissingBean
  RosterNode rosterNode(
      NodeOptions options, ObjectProvider<RosterModule> modules, ApplicationContext context) {
    ObjectSource beans =
        type -> Optional.ofNullable(context.getBeanProvider(type).getIfAvailable());
    var builder =
        RosterNode.builder(withVersion(withDataSource(options, context), context))
            .withoutShutdownHook()
            .module(new TelemetryModule(context))
            .module(setup -> setup.provide(ObjectSource.class, beans));
    modules.orderedStream().forEach(builder::module);
    try {
      return (options.modules().isEmpty() ? builder : builder.withModulesFound()).start();
    } catch (NodeStartException e) {
      throw NoStoreException.findIn(e)
          .map(it -> new RosterStartupException(describeStores(it, context)))
          .orElseGet(() -> new RosterStartupException(e));
    }
  }

  /** The starter creates no tables in the application's database unless it is told to. */
  private static String describeStores(NoStoreException refusal, ApplicationContext context) {
    return refusal.describe("roster.store=%s")
        + (context.getBeanNamesForType(DataSource.class).length == 0
            ? ""
            : ". To use the application's DataSource, in whose database Roster then creates its"
                + " tables, set roster.use-data-source=true instead");
  }

  @Bean
  NodeLifecycle rosterLifecycle(RosterNode node, ApplicationContext context) {
    return new NodeLifecycle(
        node, new RosterSettings(context.getEnvironment()).readyWithin(), context);
  }

  @Bean
  MeterBinder rosterMetrics(RosterNode node) {
    return node.metrics();
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static final class NodeHealth {

    @Bean
    @ConditionalOnEnabledHealthIndicator("roster")
    @ConditionalOnMissingBean(name = "rosterHealthIndicator")
    HealthIndicator rosterHealthIndicator(RosterNode node, NodeLifecycle lifecycle) {
      return () -> {
        var stopped = lifecycle.stopReason();
        if (stopped.isPresent()) {
          return Health.down().withDetail("stopped", stopped.get()).build();
        }
        var readiness = node.view().readiness();
        var health = readiness.ready() ? Health.up() : Health.outOfService();
        health.withDetail("node", node.id().toString());
        readiness.checks().forEach(check -> health.withDetail(check.name(), check.detail()));
        return health.build();
      };
    }
  }
}
