package io.roster.net.client;

import com.google.common.cache.CacheBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that a client knows, and the order in which it tries them. Only {@link #all} is
 * thread-safe.
 */
final class NodeAddresses {
  private static final int MEMBERS_MAX = 1024;
  private static final int FORMER_MAX = 16;
  private static final Duration FORMER_TIME = Duration.ofMinutes(10);

  private final List<InetSocketAddress> seeds;

  /** Whether to use the addresses that nodes announce. */
  private final boolean discovers;

  private final boolean rebalances;

  private volatile List<InetSocketAddress> members = List.of();

  /** A node that is cut off stops announcing exactly the nodes that its clients need. */
  private final Set<InetSocketAddress> former =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder()
              .concurrencyLevel(1)
              .maximumSize(FORMER_MAX)
              .expireAfterWrite(FORMER_TIME)
              .<InetSocketAddress, Boolean>build()
              .asMap());

  /** For the addresses that the client has left: the higher, the more recently. */
  private final Map<InetSocketAddress, Long> left =
      CacheBuilder.newBuilder().maximumSize(MEMBERS_MAX).<InetSocketAddress, Long>build().asMap();

  private long departures;

  NodeAddresses(Collection<InetSocketAddress> seeds, boolean discovers, boolean rebalances) {
    this.seeds = List.copyOf(seeds);
    this.discovers = discovers;
    this.rebalances = rebalances;
  }

  Set<InetSocketAddress> all() {
    var all = new LinkedHashSet<>(members);
    all.addAll(seeds);
    return all;
  }

  void onAnnounced(List<InetSocketAddress> addresses) {
    var gone = new LinkedHashSet<>(members);
    members = addresses.stream().limit(discovers ? MEMBERS_MAX : 0).toList();
    members.forEach(gone::remove);
    former.addAll(gone);
  }

  /**
   * A node that sends its clients away has just announced where they should go. The nodes that it
   * has dropped may be cut off with it, so they count as left, also if they are seeds.
   */
  void onSentAway() {
    former.stream().filter(address -> !members.contains(address)).forEach(this::onLeft);
  }

  /**
   * Whether the client may leave a healthy node for this address. A program that has named a single
   * address has chosen its node or its load balancer, so it stays until it has to leave.
   */
  boolean mayMoveTo(InetSocketAddress address) {
    return rebalances
        && (seeds.size() > 1 || departures > 0)
        && (discovers || seeds.contains(address));
  }

  void onLeft(InetSocketAddress address) {
    left.put(plain(address), ++departures);
  }

  /**
   * Every address once, in random order, and those that the client has left last.
   *
   * @param withFormer whether to add nodes that are no longer announced
   */
  List<InetSocketAddress> round(boolean withFormer) {
    var round = new ArrayList<>(all());
    Collections.shuffle(round);
    if (withFormer) {
      round.addAll(former);
    }
    return inOrder(round);
  }

  /** Drops duplicates, and moves the addresses that the client has left to the end. */
  List<InetSocketAddress> inOrder(List<InetSocketAddress> addresses) {
    var seen = new LinkedHashSet<InetSocketAddress>();
    return addresses.stream()
        .filter(address -> seen.add(plain(address)))
        .sorted(Comparator.comparingLong(address -> left.getOrDefault(plain(address), 0L)))
        .toList();
  }

  /** The form in which nodes announce an address. */
  private static InetSocketAddress plain(InetSocketAddress address) {
    return address.isUnresolved()
        ? address
        : InetSocketAddress.createUnresolved(
            address.getAddress().getHostAddress(), address.getPort());
  }
}
