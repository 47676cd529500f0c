package io.roster.node.leases.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.input.MetadataLimit;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Audit;
import io.roster.net.wire.RegistryRequest.Change;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.claim.Claim;
import java.util.function.Predicate;

/** Checks what comes from outside. Invalid input causes an {@link IllegalArgumentException}. */
final class RegistryInput {
  private static final long WAIT_MILLIS_MAX = 60_000;

  private RegistryInput() {}

  static boolean isReserved(String name) {
    return name.startsWith("$");
  }

  static ProcessName name(String text) {
    var name = new ProcessName(text);
    checkArgument(!isReserved(text), "expected a name that does not begin with $, got: %s", text);
    return name;
  }

  static String prefix(String text) {
    return text.isEmpty() ? text : name(text).value();
  }

  private static ProcessName globalName(Change change) {
    ProcessName name = name(change.name());
    if (!change.isLock()) {
      return name;
    }
    int bytes = Utf8.encodedLength(change.name());
    int bytesMax = ProcessName.BYTES_MAX - Claim.LOCK_PREFIX.length();
    checkArgument(
        bytes <= bytesMax, "expected a lock name of at most %s bytes, got: %s", bytesMax, bytes);
    return LeasedName.of(change);
  }

  static void check(OfLease request, Predicate<ProcessName> isWorker) {
    switch (request) {
      case Acquire acquire -> checkAcquire(acquire, isWorker);
      case Release release -> globalName(release);
      case Audit audit -> audit.names().forEach(it -> LeasedName.of(it.name(), it.isLock()));
      case Renew _, Revoke _ -> {}
    }
  }

  private static void checkAcquire(Acquire request, Predicate<ProcessName> isWorker) {
    ProcessName name = globalName(request);
    checkArgument(
        request.isLock() || !isWorker.test(name), "the name %s is reserved for a worker", name);
    var metadata = Claim.checkedMetadata(name, request.metadata());
    MetadataLimit.checkKeys(request.metadata());
    // A fence would win every conflict, and its loser would not be notified.
    checkArgument(
        !metadata.containsKey(Claim.FENCE), "the metadata key %s is reserved", Claim.FENCE);
    request
        .metadata()
        .forEach(
            (key, value) ->
                checkArgument(
                    UTF_8.newEncoder().canEncode(key + " " + value),
                    "expected metadata without lone surrogates"));
    checkArgument(
        request.waitMillis() >= 0 && request.waitMillis() <= WAIT_MILLIS_MAX,
        "expected a wait from 0 to 60 s, got: %s ms",
        request.waitMillis());
  }
}
