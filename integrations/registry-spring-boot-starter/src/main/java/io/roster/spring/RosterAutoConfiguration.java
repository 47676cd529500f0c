package io.roster.spring;

import io.roster.core.internal.jdk.Jdk;
import io.roster.net.internal.input.UserValues;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Provides a {@code RosterClient} if {@code roster.client.addresses} is set, and otherwise a {@code
 * RosterNode}. Both install every bean that is a {@code RosterModule} or a {@code WorkerType}. With
 * {@code roster.cloud.enabled}, it also provides the registry and discovery of Spring Cloud.
 */
@AutoConfiguration(
    beforeName =
        "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration")
@ConditionalOnProperty(name = "roster.enabled", matchIfMissing = true)
@Import(RosterAutoConfiguration.NodeOrClient.class)
public final class RosterAutoConfiguration {

  RosterAutoConfiguration() {}

  /** Selects by name, because a client may run without the classes of a node. */
  record NodeOrClient(Environment environment, ClassLoader loader) implements ImportSelector {

    @Override
    public String[] selectImports(AnnotationMetadata importing) {
      var settings = new RosterSettings(environment);
      // The condition above knows only the word false.
      if (!settings.parse(RosterSettings.ENABLED, UserValues::isTrue).orElse(true)) {
        return new String[0];
      }
      if (!settings.parse(RosterSettings.CLOUD_ENABLED, UserValues::isTrue).orElse(false)) {
        return new String[] {nodeOrClient(settings)};
      }
      if (!ClassUtils.isPresent("org.springframework.cloud.client.ServiceInstance", loader)) {
        throw new RosterStartupException(
            "expected the dependency spring-cloud-commons for roster.cloud.enabled, got: none");
      }
      CloudDefaults.addTo((ConfigurableEnvironment) environment);
      return new String[] {nodeOrClient(settings), "io.roster.spring.CloudBeans"};
    }

    private String nodeOrClient(RosterSettings settings) {
      if (!settings.list(RosterSettings.ADDRESSES).isEmpty()) {
        return "io.roster.spring.ClientBeans";
      }
      if (!Jdk.IS_25_OR_NEWER) {
        throw new RosterStartupException(
            "expected roster.client.addresses, or Java 25 or newer for a node, got: Java "
                + Runtime.version().feature());
      }
      if (!ClassUtils.isPresent("io.roster.node.RosterNode", loader)) {
        throw new RosterStartupException(
            "expected roster.client.addresses or the dependency registry-node, got: neither");
      }
      return "io.roster.spring.NodeBeans";
    }
  }
}
