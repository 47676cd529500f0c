package io.roster.spring;

import io.roster.net.client.ClusterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;

/** The beans for Spring Cloud, on a node or a client. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnDiscoveryEnabled
final class CloudBeans {

  private CloudBeans() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBlockingDiscoveryEnabled
  @Import({ServiceWatch.class, RosterDiscoveryClient.class})
  static final class BlockingDiscovery {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  @Import({ServiceWatch.class, RosterReactiveDiscoveryClient.class})
  static final class ReactiveDiscovery {}

  /**
   * Fallbacks, because Spring Cloud injects one bean of each kind, also beside another registry.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnProperty(name = "spring.cloud.service-registry.enabled", matchIfMissing = true)
  static final class Registering {

    @Bean
    @Fallback
    RosterServiceRegistry rosterServiceRegistry(
        ClusterRegistry registry, ConfigurableApplicationContext context) {
      return new RosterServiceRegistry(registry, context);
    }

    @Bean
    @Fallback
    OwnRegistration rosterRegistration(
        ApplicationContext context, ObjectProvider<InetUtils> interfaces) {
      return new OwnRegistration(context, interfaces);
    }

    @Bean
    RegistrationUpdates rosterRegistrationUpdates(
        RosterServiceRegistry registry, OwnRegistration registration) {
      return new RegistrationUpdates(registry, registration);
    }

    @Bean
    @Fallback
    @ConditionalOnProperty(
        name = "spring.cloud.service-registry.auto-registration.enabled",
        matchIfMissing = true)
    RegistrationLifetime rosterAutoServiceRegistration(
        RosterServiceRegistry registry, OwnRegistration registration, ApplicationContext context) {
      return new RegistrationLifetime(registry, registration, context);
    }
  }
}
