package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.InetAddresses;
import io.roster.net.internal.input.UserAddresses;
import io.roster.node.config.internal.IpAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * An unresolved address, such as {@code 10.0.0.7:7001}, {@code db-1:7001} or {@code [::1]:7001}.
 */
public record HostPort(String host, int port) {

  public HostPort {
    if (host.isEmpty() || host.chars().anyMatch(character -> character <= ' ')) {
      throw new IllegalArgumentException("expected a host before the colon, got: \"" + host + "\"");
    }
    checkArgument(port >= 1 && port <= 65_535, "expected a port from 1 to 65535, got: %s", port);
  }

  /** Parses {@code host:port}, or throws {@link IllegalArgumentException}. */
  public static HostPort parse(String text) {
    var trimmed = text.trim();
    if (trimmed.contains("://")) {
      throw new IllegalArgumentException("expected host:port, not a URL, got: \"" + text + "\"");
    }
    var parsed = UserAddresses.parse(trimmed, "host:port");
    if (!parsed.hasPort()) {
      boolean lacksBrackets = parsed.getHost().contains(":") && !trimmed.startsWith("[");
      throw new IllegalArgumentException(
          "expected %s, got: \"%s\""
              .formatted(lacksBrackets ? "an IPv6 address in brackets" : "host:port", text));
    }
    return new HostPort(parsed.getHost(), parsed.getPort());
  }

  /** Writes an IPv6 address in its short form, with a scope only if it needs one. */
  public static HostPort of(InetSocketAddress address) {
    var host = address.isUnresolved() ? address.getHostString() : text(address.getAddress());
    return new HostPort(host, address.getPort());
  }

  private static String text(InetAddress ip) {
    return ip.isLinkLocalAddress()
        ? ip.getHostAddress()
        : InetAddresses.toAddrString(IpAddresses.plain(ip));
  }

  /** May block on DNS. */
  public InetSocketAddress resolve() throws UnknownHostException {
    return new InetSocketAddress(InetAddress.getByName(host), port);
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
