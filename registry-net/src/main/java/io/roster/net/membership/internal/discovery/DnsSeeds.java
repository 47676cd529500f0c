package io.roster.net.membership.internal.discovery;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.dns.HostLookups;
import io.roster.net.membership.internal.udp.SeedDiscovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Resolves seed names in parallel. If a lookup fails, the name keeps its previous addresses: a
 * stale seed costs a few datagrams, but a missing one can prevent a split from healing. The same
 * applies while a lookup is slow, if another has found a seed. Thread-safe.
 */
public final class DnsSeeds implements SeedDiscovery, AutoCloseable {

  private static final Logger LOG = Loggers.of(DnsSeeds.class);
  private static final Duration SLOW = Duration.ofSeconds(2);

  private final List<SeedName> names;
  private final Optional<DnsLookup> lookup;
  private final boolean asksServer;
  private final HostLookups<SeedName> lookups;
  private final Map<SeedName, String> failing = new ConcurrentHashMap<>();

  /** Uses the system resolver if {@code server} is empty. */
  public DnsSeeds(NodeName node, List<SeedName> names, Optional<InetSocketAddress> server) {
    this.names = List.copyOf(names);
    this.asksServer = server.isPresent();
    boolean needed = asksServer || names.stream().anyMatch(SeedName.Srv.class::isInstance);
    this.lookup = needed ? Optional.of(new DnsLookup(node, server)) : Optional.empty();
    this.lookups = new HostLookups<>("seeds@" + node, this::lookUp);
  }

  @Override
  public List<InetSocketAddress> find() {
    return lookups.findAll(names, SLOW);
  }

  /** The names for which no {@link #find} has found an address. */
  public List<String> unresolved() {
    return names.stream()
        .filter(it -> lookups.last(it).isEmpty())
        .map(it -> it instanceof SeedName.Srv(String srv) ? srv : it.toString())
        .toList();
  }

  private List<InetSocketAddress> lookUp(SeedName name) throws IOException {
    var before = lookups.last(name);
    try {
      var now = resolve(name);
      failing.remove(name);
      if (!now.equals(before)) {
        LOG.debug("seeds: {} is {}", name, now);
      }
      return now;
    } catch (IOException e) {
      // Log each cause once.
      var reason = String.valueOf(e.getMessage());
      if (!reason.equals(failing.put(name, reason))) {
        LOG.info("seeds: cannot resolve {}, using {}: {}", name, before, reason);
      }
      throw e;
    }
  }

  private List<InetSocketAddress> resolve(SeedName name) throws IOException {
    return switch (name) {
      case SeedName.Host(String host, int port) ->
          addresses(host).stream().map(ip -> new InetSocketAddress(ip, port)).toList();
      case SeedName.Srv(String srv) -> lookup.orElseThrow().targets(srv);
    };
  }

  private List<InetAddress> addresses(String host) throws IOException {
    return asksServer
        ? lookup.orElseThrow().addresses(host)
        : List.of(InetAddress.getAllByName(host));
  }

  @Override
  public void close() {
    lookup.ifPresent(DnsLookup::close);
  }
}
