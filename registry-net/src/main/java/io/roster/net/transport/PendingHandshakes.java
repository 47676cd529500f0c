package io.roster.net.transport;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/* A member needs one round trip to prove itself. So the eldest connection makes room for the next:
 * a stranger that waits on purpose loses its place, and a member behind the same address gets one.
 */

/**
 * Accepted connections whose peers have not yet proved that they belong to the cluster. Not
 * thread-safe.
 *
 * @param <C> a connection
 */
public final class PendingHandshakes<C> {

  private final int perAddressMax;

  /** Eldest first. */
  private final Map<C, InetAddress> waiting = new LinkedHashMap<>();

  /**
   * Nobody waits yet.
   *
   * @param perAddressMax how many may wait that come from one address
   */
  public PendingHandshakes(int perAddressMax) {
    this.perAddressMax = perAddressMax;
  }

  /** Adds a connection that was accepted. */
  public void add(C connection, InetAddress from) {
    waiting.put(connection, from);
  }

  /** The connection has proved itself, or is closed. */
  public void remove(C connection) {
    waiting.remove(connection);
  }

  /**
   * Adds a connection where strangers alone are limited.
   *
   * @param max how many may wait together
   * @return the connection to close for it
   */
  public Optional<C> admit(C connection, InetAddress from, int max) {
    var eldest = evictionFor(from).or(() -> waiting.size() < max ? Optional.empty() : oldest());
    eldest.ifPresent(waiting::remove);
    waiting.put(connection, from);
    return eldest;
  }

  /** Which connection must be closed so that one more from this address may be accepted. */
  public Optional<C> evictionFor(InetAddress from) {
    var same = waiting.entrySet().stream().filter(each -> each.getValue().equals(from)).toList();
    return same.size() < perAddressMax ? Optional.empty() : Optional.of(same.getFirst().getKey());
  }

  /** Which connection must be closed so that one more from anywhere may be accepted. */
  public Optional<C> oldest() {
    return waiting.keySet().stream().findFirst();
  }
}
