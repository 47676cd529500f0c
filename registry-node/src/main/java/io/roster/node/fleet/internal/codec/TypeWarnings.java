package io.roster.node.fleet.internal.codec;

import io.roster.core.internal.log.Loggers;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Warnings about worker types that work, but probably not as their author expects. A node logs each
 * once, and its {@code roster doctor} lists it until the node stops. Thread-safe.
 */
public final class TypeWarnings {

  private static final Logger LOG = Loggers.of(TypeWarnings.class);

  private record Key(String type, String topic) {}

  private final Map<Key, String> warnings = new ConcurrentHashMap<>();

  /**
   * Does nothing if the type already has a warning on this topic.
   *
   * @param type the alias of a registered type
   * @param topic a constant of a few words, so that the number of warnings is bounded
   * @param text says what happens and what to change
   */
  public void warnOnce(String type, String topic, Supplier<String> text) {
    if (!warnings.containsKey(new Key(type, topic))) {
      String warning = "worker type " + type + ": " + text.get();
      if (warnings.putIfAbsent(new Key(type, topic), warning) == null) {
        LOG.warn("{}", warning);
      }
    }
  }

  /** The warnings by a title that consists of type and topic. */
  public SortedMap<String, String> byTitle() {
    var titled = new TreeMap<String, String>();
    warnings.forEach((key, warning) -> titled.put(key.type + ": " + key.topic, warning));
    return titled;
  }
}
