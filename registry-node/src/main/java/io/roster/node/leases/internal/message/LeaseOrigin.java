package io.roster.node.leases.internal.message;

/**
 * Who has opened a lease, for operators. It never changes. What is unknown is empty or zero.
 *
 * @param label the holder's own description
 * @param tokenName the name of the token of an HTTP request
 * @param address the IP address of the request
 * @param openedMillis epoch milliseconds on the clock of the first host
 */
public record LeaseOrigin(String label, String tokenName, String address, long openedMillis) {
  /** Older nodes neither record an origin nor pass it on. */
  public static final LeaseOrigin UNKNOWN = new LeaseOrigin("", "", "", 0);

  /** The best available name of the holder. */
  public String holder() {
    if (!label.isEmpty()) {
      return label;
    }
    return tokenName.isEmpty() ? address : tokenName;
  }

  /** The most that its text takes in a frame. */
  public int bytes() {
    return 3 * (label.length() + tokenName.length() + address.length());
  }
}
