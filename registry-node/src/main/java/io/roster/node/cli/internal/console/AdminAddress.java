package io.roster.node.cli.internal.console;

import io.roster.node.config.HostPort;
import io.roster.node.config.internal.IpAddresses;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/** The address of an admin port, and whether to use HTTPS. */
public record AdminAddress(boolean tls, HostPort at) {

  /**
   * Parses {@code host:port} or a URL. The default is HTTPS except on this machine, so that a token
   * is not sent over the network in plain text by mistake.
   */
  static AdminAddress parse(String text) {
    var at = HostPort.parse(text.strip().replaceFirst("^https?://", "").replaceFirst("/$", ""));
    boolean tls = text.contains("://") ? text.strip().startsWith("https:") : !isThisMachine(at);
    return new AdminAddress(tls, at);
  }

  /** Whether the connection is encrypted or local. */
  public boolean isPrivate() {
    return tls
        || resolve(at).map(InetSocketAddress::getAddress).filter(IpAddresses::isOwn).isPresent();
  }

  Optional<InetSocketAddress> resolved() {
    return resolve(at);
  }

  private static boolean isThisMachine(HostPort at) {
    return resolve(at).filter(address -> address.getAddress().isLoopbackAddress()).isPresent();
  }

  private static Optional<InetSocketAddress> resolve(HostPort at) {
    try {
      return Optional.of(at.resolve());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return (tls ? "https://" : "http://") + at;
  }
}
