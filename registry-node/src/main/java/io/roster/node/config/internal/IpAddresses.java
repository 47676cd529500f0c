package io.roster.node.config.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** What this machine can tell about an address, in IPv4 and IPv6 alike. */
public final class IpAddresses {

  private static final InetAddress IPV4_LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress IPV6_LOOPBACK = InetAddress.ofLiteral("::1");

  private IpAddresses() {}

  /** Those of 127.0.0.1 and ::1 that this machine has, in this order. Never empty. */
  public static List<InetAddress> loopbacks() {
    var present = Stream.of(IPV4_LOOPBACK, IPV6_LOOPBACK).filter(IpAddresses::isPresent).toList();
    return present.isEmpty() ? List.of(IPV4_LOOPBACK) : present;
  }

  /** Replaces 127.0.0.1 with ::1 on a machine without IPv4, so that the defaults work there. */
  public static InetAddress orIpv6Loopback(InetAddress address) {
    return address.equals(IPV4_LOOPBACK) && !loopbacks().contains(address)
        ? IPV6_LOOPBACK
        : address;
  }

  /** Removes the host name and the scope, such as {@code %eth0}. Both are local to a machine. */
  public static InetAddress plain(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  /** Whether traffic to or from this address stays on this machine. */
  public static boolean isOwn(InetAddress address) {
    return address.isLoopbackAddress() || isPresent(address);
  }

  /** Whether the host refuses a connection. A timeout or a missing route is no refusal. */
  public static boolean refuses(InetSocketAddress address, int timeoutMillis) {
    try (var socket = new Socket()) {
      socket.connect(address, timeoutMillis);
      return false;
    } catch (IOException e) {
      return e instanceof ConnectException;
    }
  }

  private static boolean isPresent(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }
}
