package io.roster.core.registry;

import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Application data attached to a registry. Thread-safe.
 *
 * @see <a href="https://hexdocs.pm/elixir/Registry.html#put_meta/3">Registry.put_meta</a>
 */
public final class Metadata {

  private final ConcurrentHashMap<String, Object> values = new ConcurrentHashMap<>();

  Metadata() {}

  public void put(String key, Object value) {
    values.put(key, value);
  }

  /** Returns a value. Throws {@link ClassCastException} if it has another type. */
  public <T> Optional<T> get(String key, Class<T> type) {
    return Optional.ofNullable(values.get(key)).map(type::cast);
  }

  public boolean remove(String key) {
    return values.remove(key) != null;
  }
}
