package io.roster.node.names.internal.turns;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The waiters of all nodes for one name. One thread writes, and any may read the places. */
final class WaitingLine {

  /** Estimates the heap of a line without its places. */
  static final int BYTES = 512;

  final ProcessName name;

  /** By node, so that passing over a node costs the same with any number of waiters. */
  private final Map<NodeId, NavigableSet<LinePlace>> places = new ConcurrentHashMap<>(4);

  /** The first place of the nodes that are heeded. */
  volatile @Nullable LinePlace head;

  volatile Pid lastOwner;

  /** Since when the name has been free for the head; {@code NEVER} if it is not. */
  long offeredNanos = Machine.NEVER;

  /** Before this time, no local waiter gets a turn. */
  long holdNanos = Long.MIN_VALUE;

  /** The turns that this node has given since the owner changed. */
  int turns;

  long reviewNanos = Machine.NEVER;

  WaitingLine(LinePlace first) {
    name = first.name();
    lastOwner = Pid.outside(first.node());
  }

  void add(LinePlace place) {
    places
        .computeIfAbsent(place.node(), _ -> new ConcurrentSkipListSet<>(LinePlace.ORDER))
        .add(place);
  }

  void remove(LinePlace place) {
    places.computeIfPresent(
        place.node(), (_, all) -> all.remove(place) && all.isEmpty() ? null : all);
  }

  boolean isEmpty() {
    return places.isEmpty();
  }

  boolean has(NodeId node) {
    return places.containsKey(node);
  }

  @Nullable LinePlace first(Predicate<NodeId> isHeeded) {
    LinePlace first = null;
    for (NavigableSet<LinePlace> ofNode : places.values()) {
      LinePlace place = ofNode.first();
      if (isHeeded.test(place.node())
          && (first == null || LinePlace.ORDER.compare(place, first) < 0)) {
        first = place;
      }
    }
    return first;
  }

  int size() {
    return places.values().stream().mapToInt(Set::size).sum();
  }

  Stream<LinePlace> inOrder() {
    return Streams.stream(Iterables.mergeSorted(places.values(), LinePlace.ORDER));
  }
}
