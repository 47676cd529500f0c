package io.roster.spring;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.log.Loggers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Announces the application after its web servers start, and withdraws it a second before they
 * stop. Spring Cloud's base class withdraws when beans are destroyed, which is too late.
 * Thread-safe.
 */
final class RegistrationLifetime
    implements AutoServiceRegistration,
        SmartLifecycle,
        ApplicationListener<ContextClosedEvent>,
        Ordered {

  private static final Logger LOG = Loggers.of(RegistrationLifetime.class);

  /** For callers to learn of the withdrawal, and for their last requests to arrive. */
  private static final Duration NOTICE = Duration.ofSeconds(1);

  private final RosterServiceRegistry registry;
  private final OwnRegistration registration;
  private final ApplicationContext context;
  private final AtomicBoolean isAnnounced = new AtomicBoolean();

  RegistrationLifetime(
      RosterServiceRegistry registry, OwnRegistration registration, ApplicationContext context) {
    this.registry = registry;
    this.registration = registration;
    this.context = context;
  }

  /** Runs in the default phase, which starts last and stops first. */
  @Override
  public void start() {
    if (registration.getPort() <= 0) {
      LOG.info(
          "the application is not announced: it has neither a web server nor roster.cloud.port");
      return;
    }
    registration.addActuator();
    context.publishEvent(new InstancePreRegisteredEvent(this, registration));
    try {
      registry.register(registration);
    } catch (IllegalArgumentException e) {
      throw new RosterStartupException(e);
    }
    isAnnounced.set(true);
    LOG.info("announcing {} at {}", ServiceNames.name(registration), registration.getUri());
    context.publishEvent(new InstanceRegisteredEvent<>(this, registration));
  }

  @Override
  public void stop() {
    if (isAnnounced.getAndSet(false)) {
      registry.deregister(registration);
      Uninterruptibles.sleepUninterruptibly(NOTICE);
    }
  }

  /**
   * Precedes all phases and other listeners, because executors may refuse tasks from this event on.
   */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      stop();
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public boolean isRunning() {
    return isAnnounced.get();
  }

  /** The web server of a paused context goes on too. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
