package io.roster.spring;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.tracing.Tracings;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import java.util.Optional;
import org.slf4j.Logger;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;

/** Lets a node or client record its spans with the application's OpenTelemetry bean. */
record TelemetryModule(BeanFactory beans) implements RosterModule {

  private static final Logger LOG = Loggers.of(TelemetryModule.class);

  @Override
  public void install(ModuleContext context) {
    context.provide(Tracings.Container.class, new Tracings.Container(this::find));
  }

  /** The bean may itself depend on the node, for example through the node's meters. */
  private Optional<?> find(Class<?> type) {
    try {
      return Optional.ofNullable(beans.getBeanProvider(type).getIfAvailable());
    } catch (BeansException e) {
      LOG.warn(
          "cannot get the OpenTelemetry bean, so spans go to the global instance: {}",
          e.getMessage());
      return Optional.empty();
    }
  }
}
