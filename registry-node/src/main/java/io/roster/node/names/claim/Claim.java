package io.roster.node.names.claim;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * A process's claim to a name. Immutable.
 *
 * <p>A <em>tenure</em> begins with a registration and goes on when the name is handed to another
 * process ({@code transfer}, {@code reRegister}): the hybrid time stays, the epoch grows. Two
 * claims of one name are ordered by their own fields alone, so every node prefers the same one
 * whatever it hears of first.
 *
 * @param name what is claimed
 * @param epoch how often the name has changed hands, as far as the claimant knew; a fencing token
 * @param since the hybrid time at which the tenure began
 * @param owner the process that claims the name
 * @param id this registration
 * @param replaces the registration that this one took over on purpose, if any
 * @param metadata what the owner says of itself, at most {@value #METADATA_CHARS_MAX} characters
 */
public record Claim(
    ProcessName name,
    long epoch,
    long since,
    Pid owner,
    RegistrationId id,
    Optional<RegistrationId> replaces,
    Map<String, String> metadata) {

  /** The longest metadata, keys and values together. */
  public static final int METADATA_CHARS_MAX = 1024;

  /**
   * The key under which a claim has its fence: a text that orders the claims of processes that
   * replace each other, such as those of one worker. Between two claims with a fence the greater
   * one stands, whatever resolver the cluster uses: a process that stood still while another took
   * its place cannot take the name back.
   */
  public static final String FENCE = "fence";

  /** How the names begin that stand for locks. */
  public static final String LOCK_PREFIX = "$lock/";

  /** The claim that stands comes first: the longer tenure, and within it the latest owner. */
  public static final Comparator<Claim> OLDER_FIRST =
      Comparator.comparingLong(Claim::since)
          .thenComparing(Comparator.comparingLong(Claim::epoch).reversed())
          .thenComparing(Claim::owner)
          .thenComparing(Claim::id);

  /** Checks epoch and metadata. */
  public Claim {
    if (epoch <= 0) {
      throw new IllegalArgumentException("expected an epoch greater than zero, got: " + epoch);
    }
    metadata = checkedMetadata(name, metadata);
  }

  /**
   * A copy of {@code metadata}.
   *
   * @throws IllegalArgumentException if it is too long for a claim to {@code name}
   */
  public static Map<String, String> checkedMetadata(
      ProcessName name, Map<String, String> metadata) {
    int chars = 0;
    for (var entry : metadata.entrySet()) {
      chars += entry.getKey().length() + entry.getValue().length();
    }
    if (chars > METADATA_CHARS_MAX) {
      throw new IllegalArgumentException(
          "expected metadata of at most "
              + METADATA_CHARS_MAX
              + " characters for name "
              + name
              + ", got "
              + chars);
    }
    return Map.copyOf(metadata); // last: many keys with one hash code would take long
  }

  /** The first registration of a tenure that begins at {@code since}. */
  public static Claim first(
      ProcessName name, long since, Pid owner, RegistrationId id, Map<String, String> metadata) {
    // The epoch of a lock must grow even if the store has lost the last one, so it is at least the
    // time in microseconds.
    long epoch = isLock(name) ? 1 + HybridClock.millis(since) * 1_000 : 1;
    return new Claim(name, epoch, since, owner, id, Optional.empty(), metadata);
  }

  /** Whether {@code name} stands for a lock. */
  public static boolean isLock(ProcessName name) {
    return name.value().startsWith(LOCK_PREFIX);
  }

  /** The same tenure in the hands of {@code owner}. */
  public Claim handedTo(Pid owner, RegistrationId id, Map<String, String> metadata) {
    return new Claim(name, epoch + 1, since, owner, id, Optional.of(this.id), metadata);
  }

  /** This claim under another epoch. */
  public Claim withEpoch(long epoch) {
    return epoch == this.epoch
        ? this
        : new Claim(name, epoch, since, owner, id, replaces, metadata);
  }

  /** Whether it has a fence. */
  public boolean isFenced() {
    return metadata.containsKey(FENCE);
  }

  /** Whether both claims have a fence and this one's is greater. */
  public boolean isFencing(Claim other) {
    var theirs = other.metadata.get(FENCE);
    return theirs != null && isFencing(theirs);
  }

  /** Whether this claim has a fence greater than {@code fence}. */
  public boolean isFencing(String fence) {
    return metadata.getOrDefault(FENCE, "").compareTo(fence) > 0;
  }

  /** Whether this claim took over from {@code other} on purpose, so that nobody lost a conflict. */
  public boolean isSuccessorOf(Claim other) {
    return replaces.isPresent() && replaces.get().equals(other.id);
  }
}
