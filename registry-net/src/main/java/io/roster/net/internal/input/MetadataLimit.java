package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.net.codec.internal.collection.PackedMetadata;
import java.util.Map;

/** How much metadata a node accepts for a name, counting keys and values. */
public final class MetadataLimit {
  private static final int CHARS_MAX = 1024;

  private MetadataLimit() {}

  public static boolean allows(Map<String, String> metadata) {
    return chars(metadata) <= CHARS_MAX;
  }

  public static void check(Map<String, String> metadata) {
    checkArgument(
        allows(metadata),
        "expected metadata of at most %s characters, got: %s",
        CHARS_MAX,
        chars(metadata));
    checkKeys(metadata);
  }

  /** The codec of messages, and so the voters' log, has this limit for every map. */
  public static void checkKeys(Map<String, String> metadata) {
    checkArgument(
        PackedMetadata.keepsAllKeys(metadata),
        "expected metadata with at most 256 keys of the same hash code, got more");
  }

  private static long chars(Map<String, String> metadata) {
    return metadata.entrySet().stream()
        .mapToLong(it -> (long) it.getKey().length() + it.getValue().length())
        .sum();
  }
}
