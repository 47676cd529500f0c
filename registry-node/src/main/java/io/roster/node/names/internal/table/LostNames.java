package io.roster.node.names.internal.table;

import com.google.common.collect.Range;
import io.roster.core.identity.NodeId;
import io.roster.core.process.ProcessSystem;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Names that this node has dropped with a node that may still hold a quorum lease, so that their
 * processes may run. Without a quorum it stays empty. Thread-safe.
 */
public final class LostNames {
  private static final int BYTES_MAX = 8 << 20;

  private final Map<NodeId, OfNode> byNode = new ConcurrentHashMap<>();
  private volatile Set<NodeId> holders = Set.of();

  /** Guarded by this. */
  private int room = BYTES_MAX;

  private static final class OfNode {
    final SortedNames names = new SortedNames();
    int bytes;

    /** Encloses the names that did not fit. */
    volatile @Nullable Range<String> rest;
  }

  /** The groups of the default scope that have lost members with a link. */
  public static LostNames ofGroups(ProcessSystem system) {
    return system.extension(LostNames.class, LostNames::new);
  }

  /** Forgets the names of all other nodes. */
  public synchronized void follow(Set<NodeId> otherHolders) {
    holders = otherHolders;
    List.copyOf(byNode.keySet()).stream().filter(it -> !mayHold(it)).forEach(this::forget);
  }

  boolean mayHold(NodeId node) {
    return holders.contains(node);
  }

  /** Call it before lookups lose the last trace of the name. */
  public synchronized void add(NodeId node, String name) {
    if (!mayHold(node)) {
      return;
    }
    OfNode lost = byNode.computeIfAbsent(node, _ -> new OfNode());
    int bytes = 2 * name.length() + 8;
    if (bytes > room) {
      Range<String> rest = lost.rest;
      lost.rest = rest == null ? Range.singleton(name) : rest.span(Range.singleton(name));
      return;
    }
    Iterator<String> known = lost.names.from(name);
    if (!known.hasNext() || !known.next().equals(name)) {
      lost.names.add(name);
      lost.bytes += bytes;
      room -= bytes;
    }
  }

  public synchronized void forget(NodeId node) {
    OfNode lost = byNode.remove(node);
    room += lost == null ? 0 : lost.bytes;
  }

  /** Whether the span may have a lost name of these nodes that is still missing. */
  public boolean covers(NameSpan span, Predicate<NodeId> nodes, Predicate<String> isMissing) {
    for (var one : byNode.entrySet()) {
      if (!nodes.test(one.getKey())) {
        continue;
      }
      Range<String> rest = one.getValue().rest;
      if ((rest != null && span.overlaps(rest.lowerEndpoint(), rest.upperEndpoint()))
          || span.anyMatch(one.getValue().names::from, isMissing)) {
        return true;
      }
    }
    return false;
  }
}
