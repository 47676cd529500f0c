package io.roster.node.leases.internal.message;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.internal.collection.PackedMetadata;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Change;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.Map;
import java.util.Optional;

/**
 * A name or lock in a lease's record.
 *
 * @param since the start of its tenure, as in {@link Claim}
 * @param version the change that granted it
 */
public record LeasedName(
    ProcessName name, long token, long since, Map<String, String> metadata, LeaseVersion version) {
  /** For the list of locks. */
  private static final Map<String, String> LOCK_OWNER = Map.of("owner", "lease");

  public LeasedName {
    checkArgument(token > 0, "expected a token above zero, got: %s", token);
    metadata = Claim.checkedMetadata(name, metadata);
  }

  /** The global name of a valid change. */
  public static ProcessName of(Change change) {
    return of(change.name(), change.isLock());
  }

  public static ProcessName of(String name, boolean isLock) {
    return new ProcessName(isLock ? Claim.LOCK_PREFIX + name : name);
  }

  /**
   * The metadata that a request gives to {@code name}, packed so that claim and record share it.
   */
  public static Map<String, String> metadataOf(ProcessName name, Acquire request) {
    boolean isPlainLock = request.isLock() && request.metadata().isEmpty();
    return Claim.checkedMetadata(name, isPlainLock ? LOCK_OWNER : request.metadata());
  }

  /** Estimates the heap that a name needs in a message. */
  public static int bytes(String name, Map<String, String> metadata) {
    int bytes = 256 + 3 * name.length();
    if (metadata instanceof PackedMetadata packed) {
      // Its texts include two lengths for each entry.
      return bytes + 90 * packed.size() + 3 * packed.texts().length();
    }
    for (var entry : metadata.entrySet()) {
      bytes += 96 + 3 * (entry.getKey().length() + entry.getValue().length());
    }
    return bytes;
  }

  public int bytes() {
    return bytes(name.value(), metadata);
  }

  public LeasedName at(LeaseVersion other) {
    return new LeasedName(name, token, since, metadata, other);
  }

  /** No registration has its id, whose number is zero. */
  public Claim reservation(Pid owner) {
    return new Claim(
        name, token, since, owner, new RegistrationId(owner.node(), 0), Optional.empty(), metadata);
  }
}
