package io.roster.node.fleet.internal.shard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable consistent-hash ring. A node's points depend only on its name and weight, so every
 * JVM builds the same ring, and no key moves between two nodes when a third joins or leaves.
 */
public final class Ring {
  /** Shares deviate by about 1/sqrt(points): 6 % for a node of weight one. */
  private static final int POINTS_PER_WEIGHT = 256;

  private static final int WEIGHT_MAX = 64;
  private static final HashFunction HASH = Hashing.murmur3_128(0x726f7374);

  private final ImmutableSortedMap<Long, NodeName> points;

  /** Weights above 64 count as 64. */
  public Ring(Map<NodeName, Integer> weights) {
    this(weights, POINTS_PER_WEIGHT);
  }

  /** A simulation of many nodes builds thousands of rings, and needs fewer points. */
  public Ring(Map<NodeName, Integer> weights, int pointsPerWeight) {

    var owners = new HashMap<Long, NodeName>();
    weights.forEach(
        (node, weight) -> {
          for (int i = 0; i < Math.clamp(weight, 0, WEIGHT_MAX) * pointsPerWeight; i++) {
            long point = hasher('n', node.value()).putByte((byte) 0).putInt(i).hash().asLong();
            owners.merge(point, node, Comparators::min);
          }
        });
    points = ImmutableSortedMap.copyOf(owners);
  }

  /** Empty if no node has a weight above zero. */
  public Optional<NodeName> owner(ProcessName key) {
    var point = points.ceilingEntry(hasher('k', key.value()).hash().asLong());
    return Optional.ofNullable(point == null ? points.firstEntry() : point)
        .map(Map.Entry::getValue);
  }

  private static Hasher hasher(char kind, String name) {
    return HASH.newHasher().putByte((byte) kind).putString(name, UTF_8);
  }
}
