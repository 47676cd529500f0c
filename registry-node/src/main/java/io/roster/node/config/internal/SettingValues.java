package io.roster.node.config.internal;

import com.google.common.collect.ImmutableMap;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The texts under {@code roster.settings}, which only modules can interpret. Any of them may be a
 * secret, so no {@code toString} shows them. Immutable.
 */
public final class SettingValues {

  public static final String PREFIX = "roster.settings.";
  public static final SettingValues NONE = new SettingValues(Map.of());

  /**
   * One setting.
   *
   * @param key with the prefix, as the user has spelled it
   * @param value a string or a list of strings. Anything else fits no component
   * @param place such as {@code node.yaml, line 7}
   */
  public record Given(String key, Object value, String place) {
    @Override
    public String toString() {
      return StoreUrl.hideIn(key) + " (" + place + ")";
    }
  }

  private final Map<String, Given> bySpelling;

  private SettingValues(Map<String, Given> bySpelling) {
    this.bySpelling = bySpelling;
  }

  /** Whether this key or environment variable is a setting. */
  public static boolean covers(String name) {
    return name.matches("(?is)roster[._]settings[._].+");
  }

  /** The same for all spellings of a key, and for its variable, whose underscores may be dots. */
  public static String plain(String key) {
    return key.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
  }

  /** Later values replace earlier ones with the same key. */
  public SettingValues with(Collection<Given> values) {
    var all = ImmutableMap.<String, Given>builder().putAll(bySpelling);
    values.forEach(it -> all.put(plain(it.key()), it));
    return new SettingValues(all.buildKeepingLast());
  }

  public Optional<Given> find(String key) {
    return Optional.ofNullable(bySpelling.get(plain(key)));
  }

  public List<Given> all() {
    return List.copyOf(bySpelling.values());
  }
}
