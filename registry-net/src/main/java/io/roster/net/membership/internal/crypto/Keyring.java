package io.roster.net.membership.internal.crypto;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys that a node accepts. The first is the primary key, which encrypts. Invalid keys and
 * changes throw an {@link IllegalArgumentException} whose message contains no secret.
 */
public record Keyring(List<GossipKey> keys) {

  private static final int KEYS_MAX = 8;

  public Keyring {
    keys = List.copyOf(keys);
    if (keys.size() > KEYS_MAX
        || keys.stream().map(GossipKey::id).distinct().count() != keys.size()) {
      throw new IllegalArgumentException(
          "expected at most " + KEYS_MAX + " different gossip keys, got: " + keys);
    }
  }

  public static Keyring of(GossipKey first, GossipKey... others) {
    return new Keyring(Stream.concat(Stream.of(first), Stream.of(others)).toList());
  }

  /** Parses one Base64 key per line. Skips blank lines. */
  public static Keyring parse(List<String> lines) {
    var keys = lines.stream().filter(line -> !line.isBlank()).map(GossipKey::parse).toList();
    checkArgument(!keys.isEmpty(), "expected one gossip key or more, got: none");
    return new Keyring(keys);
  }

  public static Keyring fromPassphrase(String passphrase, String cluster) {
    return of(GossipKey.fromPassphrase(passphrase, cluster));
  }

  /** No encryption. For development on loopback only. */
  public static Keyring insecure() {
    return new Keyring(List.of());
  }

  public boolean isInsecure() {
    return keys.isEmpty();
  }

  GossipKey first() {
    return keys.getFirst();
  }

  public List<Integer> ids() {
    return keys.stream().map(GossipKey::id).toList();
  }

  /** Appends {@code key} unless it is present. */
  public Keyring with(GossipKey key) {
    checkArgument(!isInsecure(), "expected a cluster that has keys, got one without encryption");
    return new Keyring(Stream.concat(keys.stream(), Stream.of(key)).distinct().toList());
  }

  public Keyring withPrimary(int id) {
    if (byId(id).isEmpty()) {
      throw new IllegalArgumentException(
          "expected a key that is installed, got: " + GossipKey.text(id));
    }
    return new Keyring(keys.stream().sorted(Comparator.comparing(key -> key.id() != id)).toList());
  }

  public Keyring without(int id) {
    if (!isInsecure() && first().id() == id) {
      throw new IllegalArgumentException("cannot remove the primary key " + GossipKey.text(id));
    }
    return new Keyring(keys.stream().filter(key -> key.id() != id).toList());
  }

  Optional<GossipKey> byId(int id) {
    return keys.stream().filter(key -> key.id() == id).findFirst();
  }
}
