package io.roster.net.membership.internal.discovery;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.udp.SeedDiscovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves seed names in parallel. If a lookup fails, the name keeps its previous addresses: a
 * stale seed costs a few datagrams, but a missing one can prevent a split from healing.
 * Thread-safe.
 */
public final class DnsSeeds implements SeedDiscovery, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DnsSeeds.class);

  private final NodeName node;
  private final List<SeedName> names;
  private final Optional<DnsLookup> lookup;
  private final boolean asksServer;
  private final Map<SeedName, List<InetSocketAddress>> last = new ConcurrentHashMap<>();
  private final Map<SeedName, String> failing = new ConcurrentHashMap<>();

  /** Uses the system resolver if {@code server} is empty. */
  public DnsSeeds(NodeName node, List<SeedName> names, Optional<InetSocketAddress> server) {
    this.node = node;
    this.names = List.copyOf(names);
    this.asksServer = server.isPresent();
    boolean needed = asksServer || names.stream().anyMatch(SeedName.Srv.class::isInstance);
    this.lookup = needed ? Optional.of(new DnsLookup(node, server)) : Optional.empty();
  }

  @Override
  public List<InetSocketAddress> find() {
    var threads = Thread.ofVirtual().name("seeds@" + node).factory();
    try (var each = Executors.newThreadPerTaskExecutor(threads)) {
      var answers =
          names.stream()
              .map(name -> CompletableFuture.supplyAsync(() -> lookUp(name), each))
              .toList();
      var found = new LinkedHashSet<InetSocketAddress>();
      answers.forEach(answer -> found.addAll(answer.join()));
      return List.copyOf(found);
    }
  }

  private List<InetSocketAddress> lookUp(SeedName name) {
    try {
      var now = List.copyOf(resolve(name));
      var before = last.put(name, now);
      failing.remove(name);
      if (!now.equals(before)) {
        LOG.debug("seeds: {} is {}", name, now);
      }
      return now;
    } catch (IOException e) {
      var before = last.getOrDefault(name, List.of());
      // Log each cause once.
      var reason = String.valueOf(e.getMessage());
      if (!reason.equals(failing.put(name, reason))) {
        LOG.info("seeds: cannot resolve {}, using {}: {}", name, before, reason);
      }
      return before;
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
