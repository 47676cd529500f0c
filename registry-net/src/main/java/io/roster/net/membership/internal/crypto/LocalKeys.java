package io.roster.net.membership.internal.crypto;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.KeyReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * This node's current keyring. A change is saved before it takes effect, so that the node can
 * rejoin after a restart. Thread-safe; changes may block on the disk.
 */
public final class LocalKeys {

  private static final Logger LOG = Loggers.of(LocalKeys.class);

  private final NodeId self;
  private final Optional<KeyringFile> file;
  private final Supplier<Keyring> configured;
  private volatile Keyring ring;

  /** Keys in {@code file} override the {@code configured} ones at the next start. */
  public LocalKeys(
      NodeId self, Keyring ring, Optional<KeyringFile> file, Supplier<Keyring> configured) {
    this.self = self;
    this.ring = ring;
    this.file = file;
    this.configured = configured;
  }

  public Keyring ring() {
    return ring;
  }

  /** Replaces all keys. Throws and changes nothing if they cannot be saved. */
  private void rotate(Keyring next) {
    if (!next.equals(ring)) {
      if (file.isPresent() && !file.get().write(next)) {
        throw new IllegalStateException("cannot write the keys to the data directory; see the log");
      }
      ring = next;
    }
  }

  public synchronized KeyReport perform(KeyOrder command) {
    try {
      switch (command.verb()) {
        case LIST -> {}
        case INSTALL -> rotate(ring.with(GossipKey.of(command.secret().toByteArray())));
        case USE -> rotate(ring.withPrimary(command.keyId()));
        case REMOVE -> rotate(ring.without(command.keyId()));
      }
    } catch (IllegalArgumentException | IllegalStateException e) {
      LOG.warn("{}: {} failed: {}", self, command, e.getMessage());
      return report(String.valueOf(e.getMessage()));
    }
    if (command.verb() != KeyOrder.Verb.LIST) {
      LOG.info("{}: {}, keys are now {}", self, command, ring.keys());
    }
    return report("");
  }

  private KeyReport report(String refusal) {
    return new KeyReport(self, ring.ids(), next(), refusal);
  }

  private List<Integer> next() {
    try {
      return file.flatMap(KeyringFile::read).orElseGet(configured).ids();
    } catch (IllegalArgumentException | IllegalStateException e) {
      LOG.warn("{}: cannot read the keys for the next start: {}", self, e.getMessage());
      return List.of();
    }
  }
}
