package io.roster.net.transport;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the accepted connections that have not authenticated yet. Thread-safe.
 *
 * <p>The oldest is evicted first. A member authenticates quickly, so an attacker who holds
 * connections open cannot lock it out, even from the same address.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class PendingHandshakes<C> {

  private final int perAddressMax;

  /** Oldest first. */
  private final Map<C, InetAddress> waiting = new LinkedHashMap<>();

  public PendingHandshakes(int perAddressMax) {
    this.perAddressMax = perAddressMax;
  }

  public synchronized void add(C connection, InetAddress from) {
    waiting.put(connection, from);
  }

  public synchronized void remove(C connection) {
    waiting.remove(connection);
  }

  /** Adds a connection, with {@code max} as the total limit. Returns the one to close, if any. */
  public synchronized Optional<C> admit(C connection, InetAddress from, int max) {
    var evicted = evictionFor(from).or(() -> waiting.size() < max ? Optional.empty() : oldest());
    evicted.ifPresent(waiting::remove);
    waiting.put(connection, from);
    return evicted;
  }

  /** The connection to close before another one from this address is added. */
  public synchronized Optional<C> evictionFor(InetAddress from) {
    var same = waiting.entrySet().stream().filter(each -> each.getValue().equals(from)).toList();
    return same.size() < perAddressMax ? Optional.empty() : Optional.of(same.getFirst().getKey());
  }

  public synchronized Optional<C> oldest() {
    return waiting.keySet().stream().findFirst();
  }
}
