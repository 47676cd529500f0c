package io.roster.node.config;

import static java.util.stream.Collectors.toSet;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.input.UserAddresses;
import io.roster.net.membership.internal.discovery.DnsSeeds;
import io.roster.net.membership.internal.discovery.SeedName;
import io.roster.node.config.AddressChoice.Candidate;
import io.roster.node.config.internal.IpAddresses;
import io.roster.node.config.internal.Preflight;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** Reads {@code roster.listen.advertise}, or finds an address if it is empty. */
final class Advertising {
  private static final Logger LOG = Loggers.of(Advertising.class);

  private Advertising() {}

  /**
   * Sets the advertised address for a node that will listen on {@code bind}. May block on DNS.
   *
   * @param options with the seeds and the ports
   * @param text a host, or a host with the published gossip port, or empty
   */
  static NodeOptions apply(
      NodeOptions options, InetAddress bind, String text, Preflight preflight) {
    if (text.isBlank()) {
      return options.withAddress(
          options.bind(), bind.isAnyLocalAddress() ? find(options, preflight) : bind);
    }
    var given = UserAddresses.parse(text.strip(), "HOST, HOST:PORT or [IPV6]:PORT");
    var advertised = options.withAddress(options.bind(), address(given.getHost()));
    if (bind.isLoopbackAddress() && !advertised.advertise().isLoopbackAddress()) {
      LOG.warn("advertising {}, but listening only on loopback; set --bind", given);
    }
    return given.hasPort() ? advertised.withPublishedPort(given.getPort()) : advertised;
  }

  static InetAddress address(String host) {
    try {
      return IpAddresses.orIpv6Loopback(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          "expected an address or a known host, got: \"" + host + "\"", e);
    }
  }

  private static InetAddress find(NodeOptions options, Preflight preflight) {
    var machine = interfaces();
    var dialable = machine.stream().filter(Candidate::isDialable).toList();
    // A lookup can take seconds, and a container with one address needs none.
    boolean needsSeeds = dialable.size() > 1 || dialable.stream().anyMatch(Candidate::isForGuests);
    boolean hasSeeds = !options.seeds().isEmpty() || !options.srvNames().isEmpty();
    if (needsSeeds && hasSeeds && preflight.isDryRun()) {
      preflight.skip("which address the node advertises, because that depends on the seeds");
      return dialable.getFirst().address();
    }
    var seeds = needsSeeds ? seeds(options) : List.<InetSocketAddress>of();
    var choice =
        AddressChoice.of(
            machine,
            seeds.stream().map(InetSocketAddress::getAddress).collect(toSet()),
            seeds.stream().flatMap(seed -> sourceFor(seed).stream()).collect(toSet()));
    if (!choice.alternatives().isEmpty()) {
      LOG.warn(
          "advertising {}; set --advertise if other nodes must connect to one of {}",
          choice.chosen(),
          choice.alternatives());
    }
    return choice.chosen().address();
  }

  private static List<Candidate> interfaces() {
    var candidates = new ArrayList<Candidate>();
    try {
      for (var device : NetworkInterface.networkInterfaces().toList()) {
        boolean isUp = isUp(device);
        device
            .inetAddresses()
            .map(address -> new Candidate(device.getName(), IpAddresses.plain(address), isUp))
            .forEach(candidates::add);
      }
    } catch (SocketException e) {
      throw new IllegalArgumentException("expected an address to advertise, got: none", e);
    }
    return candidates;
  }

  private static boolean isUp(NetworkInterface device) {
    try {
      return device.isUp();
    } catch (SocketException e) {
      return false; // it has just been removed
    }
  }

  private static List<InetSocketAddress> seeds(NodeOptions options) {
    var names = new ArrayList<SeedName>();
    options.seeds().forEach(seed -> names.add(new SeedName.Host(seed.host(), seed.port())));
    options.srvNames().forEach(name -> names.add(new SeedName.Srv(name)));
    var server =
        options.dnsServer().map(it -> new InetSocketAddress(address(it.host()), it.port()));
    try (var seeds = new DnsSeeds(options.name(), names, server)) {
      return seeds.find();
    }
  }

  /** Connecting a UDP socket looks up the route and sends nothing. */
  private static Optional<InetAddress> sourceFor(InetSocketAddress seed) {
    try (var channel = DatagramChannel.open()) {
      return Optional.of(channel.connect(seed).socket().getLocalAddress());
    } catch (IOException | UnsupportedAddressTypeException e) {
      return Optional.empty();
    }
  }
}
