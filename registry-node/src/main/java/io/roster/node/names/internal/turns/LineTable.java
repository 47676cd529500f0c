package io.roster.node.names.internal.turns;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.node.names.internal.NamesMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The places of all nodes' waiters, and their tickets. One thread writes, and any may call the
 * public methods.
 *
 * <p>A ticket is above all that this node has seen, as in a Lamport clock. So waiters that arrive
 * more than one message apart stand in that order, whatever the nodes' clocks say.
 */
public final class LineTable {

  /** Beyond this, a node neither announces its new waiters nor notes those of others. */
  static final long BYTES_MAX = 8 << 20;

  /** A long wait of a lease is a series of requests, to any nodes, with gaps of at most this. */
  static final long RETURN_NANOS = 2_000_000_000L;

  private final Function<ProcessName, Optional<Pid>> owners;
  private final Map<ProcessName, WaitingLine> lines = new ConcurrentHashMap<>();
  private final Table<NodeId, Long, LinePlace> places = HashBasedTable.create();

  /** The latest place of each lease in each line. */
  private final Map<OfLease, LinePlace> leases = new HashMap<>();

  /** The places to which a lease may return, oldest first. Nobody waits for them. */
  private final SequencedMap<OfLease, Vacated> vacated = new LinkedHashMap<>();

  private long lastTicket;
  private long bytes;

  private record OfLease(ProcessName name, String lease) {
    OfLease(LinePlace place) {
      this(place.name(), place.waiter().who());
    }
  }

  private record Vacated(LinePlace place, long untilNanos) {}

  /** {@code owners} looks a name up in this node's memory, from any thread. */
  public LineTable(Function<ProcessName, Optional<Pid>> owners) {
    this.owners = owners;
  }

  /** Whether the name is free and nobody's turn, so that a new waiter needs no place. */
  public boolean isOpen(ProcessName name) {
    return owner(name).isEmpty() && line(name).map(it -> it.head).isEmpty();
  }

  /** Empty if nobody is ahead of this waiter. Otherwise the owner, or the last one. */
  public Optional<Pid> ownerIfBehind(ProcessName name, NodeId node, long id) {
    Optional<WaitingLine> line = line(name);
    return line.map(it -> it.head)
        .filter(head -> head.waiter().id() != id || !head.node().equals(node))
        .map(_ -> line.orElseThrow().lastOwner);
  }

  /** Where the first waiter is, if that is a lease. */
  public Optional<NodeId> nodeOfNextLease(ProcessName name) {
    return line(name).map(it -> it.head).filter(it -> it.waiter().isLease()).map(LinePlace::node);
  }

  public boolean hasLine(ProcessName name) {
    return !lines.isEmpty() && lines.containsKey(name);
  }

  public boolean hasWaiterOn(NodeId node, ProcessName name) {
    return line(name).filter(it -> it.has(node)).isPresent();
  }

  public int count(ProcessName name) {
    return line(name).map(WaitingLine::size).orElse(0);
  }

  public Stream<LinePlace> inOrder(ProcessName name) {
    return line(name).map(WaitingLine::inOrder).orElseGet(Stream::empty);
  }

  Optional<Pid> owner(ProcessName name) {
    return owners.apply(name);
  }

  Optional<WaitingLine> line(ProcessName name) {
    return Optional.ofNullable(lines.get(name));
  }

  List<WaitingLine> lines() {
    return List.copyOf(lines.values());
  }

  List<Long> idsOf(NodeId node) {
    return List.copyOf(places.row(node).keySet());
  }

  long bytes() {
    return bytes;
  }

  boolean hasRoom() {
    return bytes < BYTES_MAX;
  }

  long ticketFor(LineInput.Join waiter) {
    var key = new OfLease(waiter.name(), waiter.who());
    Vacated former = vacated.get(key);
    LinePlace place = former == null ? leases.get(key) : former.place;
    return waiter.isLease() && place != null ? place.waiter().ticket() : ++lastTicket;
  }

  void observe(long ticket) {
    lastTicket = Math.max(lastTicket, ticket);
  }

  WaitingLine add(LinePlace place) {
    WaitingLine line = lines.computeIfAbsent(place.name(), _ -> new WaitingLine(place));
    bytes += place.bytes() + (line.isEmpty() ? WaitingLine.BYTES : 0);
    line.add(place);
    places.put(place.node(), place.waiter().id(), place);
    if (place.waiter().isLease()) {
      var key = new OfLease(place);
      leases.put(key, place);
      forget(key);
    }
    return line;
  }

  /** Returns the line that had the place, if any. */
  Optional<WaitingLine> remove(NodeId node, NamesMessage.Left left, long nowNanos) {
    LinePlace place = places.remove(node, left.id());
    if (place == null) {
      return Optional.empty();
    }
    WaitingLine line = line(place.name()).orElseThrow();
    line.remove(place);
    bytes -= place.bytes();
    if (line.isEmpty()) {
      lines.remove(line.name);
      bytes -= WaitingLine.BYTES;
    }
    var key = new OfLease(place);
    if (leases.remove(key, place) && left.mayReturn() && hasRoom()) {
      vacated.put(key, new Vacated(place, nowNanos + RETURN_NANOS));
      bytes += place.bytes();
    }
    return Optional.of(line);
  }

  long expiryNanos() {
    return vacated.isEmpty() ? Machine.NEVER : vacated.firstEntry().getValue().untilNanos;
  }

  void expire(long nowNanos) {
    while (expiryNanos() <= nowNanos) {
      forget(vacated.firstEntry().getKey());
    }
  }

  private void forget(OfLease key) {
    Vacated former = vacated.remove(key);
    bytes -= former == null ? 0 : former.place.bytes();
  }
}
