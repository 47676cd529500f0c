package io.roster.net.client;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.input.MetadataLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Refuses what every node would refuse, for the methods that return before they ask one. */
final class EarlyChecks {
  private static final int LOCK_BYTES_MAX = 249;

  private EarlyChecks() {}

  static void name(String name) {
    checkArgument(
        !new ProcessName(name).value().startsWith("$"),
        "expected a name that does not begin with $, got: %s",
        name);
  }

  static void lock(String name) {
    name(name);
    int bytes = Utf8.encodedLength(name);
    checkArgument(
        bytes <= LOCK_BYTES_MAX,
        "expected a lock name of at most %s bytes, got: %s",
        LOCK_BYTES_MAX,
        bytes);
  }

  /** Returns an immutable copy. */
  static Map<String, String> metadata(Map<String, String> metadata) {
    for (var entry : metadata.entrySet()) {
      checkArgument(
          UTF_8.newEncoder().canEncode(entry.getKey() + " " + entry.getValue()),
          "expected metadata without lone surrogates");
    }
    MetadataLimit.check(metadata);
    checkArgument(!metadata.containsKey("fence"), "the metadata key fence is reserved");
    return Map.copyOf(metadata);
  }

  static void timeToLive(Duration ttl, Duration min) {
    checkArgument(
        ttl.compareTo(min) >= 0 && ttl.compareTo(Duration.ofHours(1)) <= 0,
        "expected a time to live from %s s to 1 h, got: %s ms",
        min.toSeconds(),
        TimeUnit.MILLISECONDS.convert(ttl));
  }
}
