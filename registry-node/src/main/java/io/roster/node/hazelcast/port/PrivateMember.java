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
import com.hazelcast.logging.Logger;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import com.hazelcast.spi.properties.HazelcastProperty;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Separates a member from the application's own Hazelcast in the same JVM. Hazelcast 5.7.0 has no
 * API for this, so this class sets private fields.
 *
 * <p>Hazelcast would list the member for {@code Hazelcast.shutdownAll}, take unset properties from
 * the system properties, and make the first member's logging type the default of the JVM.
 */
final class PrivateMember {

  /** Compared by identity, to tell it from a "none" that the application has set. */
  private static final String NO_LOGGING = String.valueOf("none".toCharArray());

  private static final HiddenField ORIGINAL =
      new HiddenField(HazelcastInstanceProxy.class, "original");
  private static final HiddenField PROPERTIES = new HiddenField(Node.class, "properties");
  private static final HiddenField REJOIN_DELAY =
      new HiddenField(ClusterJoinManager.class, "staleJoinPreventionDurationInMillis");
  private static final HiddenField LOG_LOCK = new HiddenField(Logger.class, "FACTORY_LOCK");
  private static final HiddenField LOG_FACTORY = new HiddenField(Logger.class, "loggerFactory");
  private static final HiddenField LOG_TYPE =
      new HiddenField(Logger.class, "loggerFactoryClassOrType");

  private PrivateMember() {}

  static List<String> missingFields() {
    return Stream.of(ORIGINAL, PROPERTIES, REJOIN_DELAY, LOG_LOCK, LOG_FACTORY, LOG_TYPE)
        .filter(HiddenField::isMissing)
        .map(HiddenField::toString)
        .toList();
  }

  /**
   * Blocks until the member has joined. The context must call {@link #afterLogging} and {@link
   * #beforeJoin}.
   */
  static HazelcastInstance start(Config config, NodeContext context) {
    // Off by default: Hazelcast logs dozens of harmless warnings whenever a node leaves.
    String logging = ClusterProperty.LOGGING_TYPE.getName();
    config.setProperty(logging, System.getProperty(logging, NO_LOGGING));
    // The factory warns about missing JVM options when it is loaded. That would be at shutdown.
    var _ = HazelcastInstanceFactory.getHazelcastInstance(config.getInstanceName());
    var member = new HazelcastInstanceImpl(config.getInstanceName(), config, context) {};
    // A full heap concerns the whole JVM. The member then stops, and the arbiter restarts it.
    OutOfMemoryErrorDispatcher.registerServer(member);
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
  static void afterLogging(Node node) {
    PROPERTIES.set(node, new OwnProperties(node.getConfig()));
    synchronized (Objects.requireNonNull(LOG_LOCK.getStatic())) {
      if (LOG_TYPE.getStatic() == NO_LOGGING) {
        LOG_FACTORY.set(null, null);
        LOG_TYPE.set(null, null);
      }
    }
  }

  /**
   * A member that is removed while it merges could not join for 30 s. Hazelcast reads this setting
   * only from a system property, which would also change the application's members.
   */
  static void beforeJoin(Node node) {
    int seconds = Integer.getInteger(ClusterJoinManager.STALE_JOIN_PREVENTION_DURATION_PROP, 1);
    REJOIN_DELAY.set(
        node.getClusterService().getClusterJoinManager(), TimeUnit.SECONDS.toMillis(seconds));
  }

  /** Resolves a property as Hazelcast does, but without the system properties. */
  private static final class OwnProperties extends HazelcastProperties {

    OwnProperties(Config config) {
      super(config);
    }

    @Override
    public @Nullable String getString(HazelcastProperty property) {
      String value = get(property.getName());
      if (value != null) {
        return value;
      }
      if (property.getParent() != null) {
        return getString(property.getParent());
      }
      return property.getFunction() == null
          ? property.getDefaultValue()
          : String.valueOf(property.getFunction().apply(this));
    }

    @Override
    public boolean containsKey(@Nullable HazelcastProperty property) {
      return property != null
          && (get(property.getName()) != null || containsKey(property.getParent()));
    }
  }

  private record HiddenField(Class<?> owner, String name) {

    boolean isMissing() {
      return Stream.of(owner.getDeclaredFields()).map(Field::getName).noneMatch(name::equals);
    }

    @Nullable Object getStatic() {
      try {
        return open().get(null);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + this, e);
      }
    }

    void set(@Nullable Object target, @Nullable Object value) {
      try {
        open().set(target, value);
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
