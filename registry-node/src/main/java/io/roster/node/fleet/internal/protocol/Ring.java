package io.roster.node.fleet.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A consistent-hash ring: each node owns the arcs that end at its points. Immutable.
 *
 * <p>A node that joins takes keys from all others in proportion and no key moves between two nodes
 * that stay; a node that leaves gives up its own keys and no others.
 *
 * @see <a href="https://en.wikipedia.org/wiki/Consistent_hashing">consistent hashing</a>
 */
public final class Ring {

  /*
   * Points of a node depend on its name and the point's number alone, so they are the same in every
   * JVM and whatever the other members are. That is the whole reason for minimal movement: adding a
   * node adds points and shifts none. With p points a node, shares deviate by about 1/sqrt(p): 256
   * points keep them within some 6 % (one standard deviation), and a ring of 100 nodes in 400 kB.
   */

  /** Points of a node of weight one. */
  public static final int POINTS_PER_WEIGHT = 256;

  private static final HashFunction HASH = Hashing.murmur3_128(0x726f7374);
  private static final byte NODE = 'n';
  private static final byte KEY = 'k';

  private final List<RingMember> members;
  private final long[] points;
  private final NodeName[] owners;
  private final long fingerprint;

  private Ring(List<RingMember> members) {
    this.members = members;
    var sorted = new ArrayList<Point>();
    for (RingMember member : members) {
      for (int i = 0; i < member.weight() * POINTS_PER_WEIGHT; i++) {
        sorted.add(new Point(pointHash(member.name(), i), member.name()));
      }
    }
    // Two nodes may share a point by chance: the name decides then, as everywhere.
    sorted.sort(Comparator.comparingLong(Point::hash).thenComparing(Point::node));
    points = sorted.stream().mapToLong(Point::hash).toArray();
    owners = sorted.stream().map(Point::node).toArray(NodeName[]::new);
    fingerprint = fingerprint(members);
  }

  /**
   * The ring of {@code members}, in whatever order they come.
   *
   * @throws IllegalArgumentException if a name comes twice with different weights
   */
  public static Ring of(Collection<RingMember> members) {
    var byName = new TreeMap<NodeName, RingMember>();
    for (RingMember member : members) {
      RingMember known = byName.putIfAbsent(member.name(), member);
      if (known != null && !known.equals(member)) {
        throw new IllegalArgumentException(
            "expected one weight for node %s, got: %d and %d"
                .formatted(member.name(), known.weight(), member.weight()));
      }
    }
    return new Ring(List.copyOf(byName.values()));
  }

  /** A ring without members. */
  public static Ring empty() {
    return new Ring(List.of());
  }

  /** The node that {@code key} belongs on; empty if no member has any weight. */
  public Optional<NodeName> owner(ProcessName key) {
    return points.length == 0 ? Optional.empty() : Optional.of(owners[indexOf(keyHash(key))]);
  }

  /** The first {@code count} different nodes from {@code key} on; the first is its owner. */
  public List<NodeName> preference(ProcessName key, int count) {
    Set<NodeName> found = new LinkedHashSet<>();
    if (points.length > 0) {
      int start = indexOf(keyHash(key));
      for (int i = 0; i < points.length && found.size() < count; i++) {
        found.add(owners[(start + i) % points.length]);
      }
    }
    return List.copyOf(found);
  }

  /** Whether {@code node} may own keys here. */
  public boolean contains(NodeName node) {
    return members.stream().anyMatch(m -> m.weight() > 0 && m.name().equals(node));
  }

  /** The members, sorted by name. */
  public List<RingMember> members() {
    return members;
  }

  /** Equal for equal members and hardly ever for others: how two nodes compare their rings. */
  public long fingerprint() {
    return fingerprint;
  }

  private int indexOf(long hash) {
    int found = Arrays.binarySearch(points, hash);
    if (found >= 0) {
      // Equal points lie together; the first of them owns.
      while (found > 0 && points[found - 1] == hash) {
        found--;
      }
      return found;
    }
    int next = -found - 1;
    return next == points.length ? 0 : next;
  }

  private static long pointHash(NodeName node, int number) {
    return HASH.newHasher()
        .putByte(NODE)
        .putString(node.value(), UTF_8)
        .putByte((byte) 0)
        .putInt(number)
        .hash()
        .asLong();
  }

  private static long keyHash(ProcessName key) {
    return HASH.newHasher().putByte(KEY).putString(key.value(), UTF_8).hash().asLong();
  }

  private static long fingerprint(List<RingMember> members) {
    Hasher hasher = HASH.newHasher();
    for (RingMember member : members) {
      hasher.putString(member.name().value(), UTF_8).putByte((byte) 0).putInt(member.weight());
    }
    return hasher.hash().asLong();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Ring ring && members.equals(ring.members);
  }

  @Override
  public int hashCode() {
    return members.hashCode();
  }

  @Override
  public String toString() {
    return "ring " + Long.toHexString(fingerprint) + members;
  }

  private record Point(long hash, NodeName node) {}
}
