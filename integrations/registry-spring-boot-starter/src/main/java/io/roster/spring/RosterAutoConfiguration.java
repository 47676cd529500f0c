package io.roster.spring;

import io.roster.net.internal.input.UserValues;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Provides a {@code RosterClient} if {@code roster.client.addresses} is set, and otherwise a {@code
 * RosterNode}. Both install every bean that is a {@code RosterModule} or a {@code WorkerType}.
 */
@AutoConfiguration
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
      if (!settings.list(RosterSettings.ADDRESSES).isEmpty()) {
        return new String[] {"io.roster.spring.ClientBeans"};
      }
      if (!ClassUtils.isPresent("io.roster.node.RosterNode", loader)) {
        throw new RosterStartupException(
            "expected roster.client.addresses or the dependency registry-node, got: neither");
      }
      return new String[] {"io.roster.spring.NodeBeans"};
    }
  }
}
