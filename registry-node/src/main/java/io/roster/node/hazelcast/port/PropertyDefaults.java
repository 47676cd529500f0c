package io.roster.node.hazelcast.port;

import com.hazelcast.config.Config;
import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import com.hazelcast.spi.properties.HazelcastProperty;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes Hazelcast's defaults into a member's configuration. Hazelcast takes every unset property
 * from the system properties, which belong to the application.
 */
final class PropertyDefaults extends HazelcastProperties {

  /** The classes that declare the properties of the services that a node's member uses. */
  private static final List<String> OWNERS =
      List.of(
          "spi.properties.ClusterProperty",
          "spi.impl.operationexecutor.impl.OperationExecutorImpl",
          "spi.impl.operationservice.impl.InboundResponseHandlerSupplier",
          "internal.diagnostics.Diagnostics",
          "internal.tpc.TpcServerBootstrap",
          "map.impl.MapContainer",
          "map.impl.MapKeyLoader",
          "map.impl.MapServiceContext",
          "map.impl.event.MapEventPublisherImpl",
          "map.impl.eviction.MapClearExpiredRecordsTask",
          "map.impl.proxy.MapProxySupport",
          "map.impl.query.QueryEngineImpl",
          "map.impl.recordstore.expiry.ExpirySystemImpl",
          "query.impl.getters.policy.ReflectiveAttributeLookupPolicy");

  private PropertyDefaults(Config config) {
    super(config);
  }

  /** Keeps the properties that {@code config} has. */
  static void addTo(Config config) {
    // Of the properties without a default, only this one affects those services.
    config.setProperty(
        ClusterProperty.INIT_CLUSTER_VERSION.getName(),
        BuildInfoProvider.getBuildInfo().getVersion());
    var defaults = new PropertyDefaults(config);
    for (String owner : OWNERS) {
      for (HazelcastProperty property : declaredIn("com.hazelcast." + owner)) {
        String value = defaults.getString(property);
        if (value != null) {
          config.setProperty(property.getName(), value);
        }
      }
    }
  }

  private static List<HazelcastProperty> declaredIn(String owner) {
    var properties = new ArrayList<HazelcastProperty>();
    try {
      for (Field field : Class.forName(owner).getDeclaredFields()) {
        if (field.getType() == HazelcastProperty.class
            && Modifier.isStatic(field.getModifiers())
            && field.trySetAccessible()) {
          properties.add((HazelcastProperty) field.get(null));
        }
      }
    } catch (ReflectiveOperationException _) {
      // Another version of Hazelcast may lack the class. The node warns of that version.
    }
    return properties;
  }

  /** Resolves a property as Hazelcast does, but without the system properties. */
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
}
