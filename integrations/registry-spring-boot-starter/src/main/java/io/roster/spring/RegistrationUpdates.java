package io.roster.spring;

import io.roster.core.internal.log.Loggers;
import org.slf4j.Logger;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/** Passes changes of the application's readiness and properties on to its announcement. */
final class RegistrationUpdates implements SmartApplicationListener {

  private static final Logger LOG = Loggers.of(RegistrationUpdates.class);

  /** By name, because an application may lack spring-cloud-context. */
  private static final String REFRESH =
      "org.springframework.cloud.context.environment.EnvironmentChangeEvent";

  private final RosterServiceRegistry registry;
  private final OwnRegistration registration;

  RegistrationUpdates(RosterServiceRegistry registry, OwnRegistration registration) {
    this.registry = registry;
    this.registration = registration;
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return AvailabilityChangeEvent.class.isAssignableFrom(type) || type.getName().equals(REFRESH);
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (!(event instanceof AvailabilityChangeEvent<?> change)) {
      refresh();
    } else if (change.getState() instanceof ReadinessState state) {
      registry.setReady(state == ReadinessState.ACCEPTING_TRAFFIC);
    }
  }

  /** Does not throw, because the other listeners would then miss the refresh. */
  void refresh() {
    try {
      registration.refresh(status -> registry.refresh(registration, status));
    } catch (IllegalArgumentException | BindException e) {
      LOG.warn("ignoring the refreshed {}: {}", RosterSettings.CLOUD_METADATA, e.getMessage());
    }
  }

  /** The order of the changes matters. */
  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }
}
