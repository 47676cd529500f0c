package io.roster.node.hazelcast.port;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.HazelcastInstanceImpl;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeContext;
import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import com.hazelcast.internal.cluster.impl.ClusterJoinManager;
import com.hazelcast.internal.util.Clock;
import com.hazelcast.logging.Logger;
import com.hazelcast.logging.LoggerFactory;
import com.hazelcast.spi.properties.ClusterProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Separates a member from the application's own Hazelcast in the same JVM. Hazelcast 5.7.0 has no
 * API for this, so this class uses private fields. It writes no final one, which newer JDKs refuse.
 *
 * <p>Hazelcast would list the member for {@code Hazelcast.shutdownAll}, take unset properties from
 * the system properties, and make the first member's logging type the default of the JVM.
 */
final class PrivateMember {

  /** Compared by identity, to tell it from a "none" that the application has set. */
  private static final String NO_LOGGING = String.valueOf("none".toCharArray());

  private static final long FORGET_EVERY_MILLIS = 250;

  private static final HiddenField ORIGINAL =
      new HiddenField(HazelcastInstanceProxy.class, "original");
  private static final HiddenField RECENT_JOINS =
      new HiddenField(ClusterJoinManager.class, "recentlyJoinedMemberUuids");
  private static final HiddenField JOIN_LOCK =
      new HiddenField(ClusterJoinManager.class, "clusterServiceLock");
  private static final HiddenField LOG_LOCK = new HiddenField(Logger.class, "FACTORY_LOCK");
  private static final HiddenField LOG_FACTORY = new HiddenField(Logger.class, "loggerFactory");
  private static final HiddenField LOG_TYPE =
      new HiddenField(Logger.class, "loggerFactoryClassOrType");

  private PrivateMember() {}

  static List<String> missingFields() {
    return Stream.of(ORIGINAL, RECENT_JOINS, JOIN_LOCK, LOG_LOCK, LOG_FACTORY, LOG_TYPE)
        .filter(HiddenField::isMissing)
        .map(HiddenField::toString)
        .toList();
  }

  /** Blocks until the member has joined. The context must call {@link #afterLogging}. */
  static HazelcastInstance start(Config config, NodeContext context) {
    // Off by default: Hazelcast logs dozens of harmless warnings whenever a node leaves.
    String logging = ClusterProperty.LOGGING_TYPE.getName();
    config.setProperty(logging, System.getProperty(logging, NO_LOGGING));
    if ("slf4j".equals(config.getProperty(logging))
        && System.getProperty("hazelcast.logging.class") == null) {
      // Like the system property, this applies to all members in the JVM.
      synchronized (Objects.requireNonNull(LOG_LOCK.get(null))) {
        LOG_FACTORY.set(null, (LoggerFactory) MemberLogger::new);
        LOG_TYPE.set(null, "slf4j");
      }
    }
    PropertyDefaults.addTo(config);
    // The factory warns about missing JVM options when it is loaded. That would be at shutdown.
    var _ = HazelcastInstanceFactory.getHazelcastInstance(config.getInstanceName());
    var member = new HazelcastInstanceImpl(config.getInstanceName(), config, context) {};
    // A full heap concerns the whole JVM. The member then stops, and the arbiter restarts it.
    OutOfMemoryErrorDispatcher.registerServer(member);
    shortenRejoinDelay(member.node);
    var proxy = proxy(member);
    member
        .getLifecycleService()
        .addLifecycleListener(
            event -> {
              if (event.getState() == LifecycleState.SHUTDOWN) {
                ORIGINAL.set(proxy, null); // further calls throw, as with the factory's proxies
              }
            });
    return proxy;
  }

  private static HazelcastInstance proxy(HazelcastInstanceImpl member) {
    try {
      var create = HazelcastInstanceProxy.class.getDeclaredConstructor(HazelcastInstanceImpl.class);
      create.setAccessible(true);
      return create.newInstance(member);
    } catch (ReflectiveOperationException e) {
      member.getLifecycleService().terminate();
      throw new IllegalStateException("cannot create a HazelcastInstanceProxy", e);
    }
  }

  /** Call it when the node has its logging service, and no other service yet. */
  @SuppressWarnings("ReferenceEquality") // see NO_LOGGING
  static void afterLogging() {
    synchronized (Objects.requireNonNull(LOG_LOCK.get(null))) {
      if (LOG_TYPE.get(null) == NO_LOGGING) {
        LOG_FACTORY.set(null, null);
        LOG_TYPE.set(null, null);
      }
    }
  }

  /**
   * A member that is removed while it merges could not join for 30 s. Hazelcast reads this setting
   * only from a system property, which would also change the application's members. So a task
   * removes the entries sooner. It ends with the member.
   */
  private static void shortenRejoinDelay(Node node) {
    int seconds = Integer.getInteger(ClusterJoinManager.STALE_JOIN_PREVENTION_DURATION_PROP, 1);
    var joins = node.getClusterService().getClusterJoinManager();
    var lock = (Lock) Objects.requireNonNull(JOIN_LOCK.get(joins));
    var joinMillis = (Map<?, ?>) Objects.requireNonNull(RECENT_JOINS.get(joins));
    Runnable forget =
        () -> {
          long oldest = Clock.currentTimeMillis() - TimeUnit.SECONDS.toMillis(seconds);
          if (lock.tryLock()) {
            try {
              joinMillis.values().removeIf(millis -> (Long) millis <= oldest);
            } finally {
              lock.unlock();
            }
          }
        };
    var _ =
        node.getNodeEngine()
            .getExecutionService()
            .scheduleWithRepetition(forget, 0, FORGET_EVERY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private record HiddenField(Class<?> owner, String name) {

    boolean isMissing() {
      return Stream.of(owner.getDeclaredFields()).map(Field::getName).noneMatch(name::equals);
    }

    @Nullable Object get(@Nullable Object target) {
      try {
        return open().get(target);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + this, e);
      }
    }

    void set(@Nullable Object target, @Nullable Object value) {
      try {
        Field field = open();
        if (Modifier.isFinal(field.getModifiers())) {
          throw new IllegalAccessException("the field is final");
        }
        field.set(target, value);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot set " + this, e);
      }
    }

    private Field open() throws NoSuchFieldException {
      var field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    }

    @Override
    public String toString() {
      return owner.getSimpleName() + "." + name;
    }
  }
}
