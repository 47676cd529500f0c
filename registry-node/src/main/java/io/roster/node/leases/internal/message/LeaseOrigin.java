package io.roster.node.leases.internal.message;

import io.roster.core.identity.NodeId;

/**
 * Who has opened a lease, for operators. It never changes. What is unknown is empty or zero.
 *
 * @param label the holder's own description
 * @param tokenName the name of the token of an HTTP request
 * @param address the IP address of the request, or the {@linkplain #addressOf address of a node}
 * @param openedMillis epoch milliseconds on the clock of the first host
 */
public record LeaseOrigin(String label, String tokenName, String address, long openedMillis) {
  /** Of a lease that was opened before origins were recorded. It may still live, or be in a log. */
  public static final LeaseOrigin UNKNOWN = new LeaseOrigin("", "", "", 0);

  private static final String NODE = "node ";

  /** The address of the code in a node. No IP address has this form. */
  public static String addressOf(NodeId node) {
    return NODE + node;
  }

  /** The node whose code has opened the lease. Empty for a program outside the cluster. */
  public String node() {
    int end = address.lastIndexOf('#');
    return address.startsWith(NODE) && end > 0 ? address.substring(NODE.length(), end) : "";
  }

  /** Whether code in this very run of a node has opened the lease. */
  public boolean isOf(NodeId node) {
    return address.equals(addressOf(node));
  }

  /** Empty for the code in a node. */
  public String ipAddress() {
    return address.startsWith(NODE) ? "" : address;
  }

  /** The best available name of the holder. */
  public String holder() {
    if (!label.isEmpty()) {
      return label;
    }
    if (!tokenName.isEmpty()) {
      return tokenName;
    }
    return node().isEmpty() ? address : NODE + node();
  }

  /** The most that its text takes in a frame. */
  public int bytes() {
    return 3 * (label.length() + tokenName.length() + address.length());
  }
}
