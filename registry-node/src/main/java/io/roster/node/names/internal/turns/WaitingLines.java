package io.roster.node.names.internal.turns;

import com.google.common.primitives.Longs;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Doubling;
import io.roster.core.machine.Machine;
import io.roster.node.names.internal.NamesMessage.Joined;
import io.roster.node.names.internal.NamesMessage.Left;
import io.roster.node.names.internal.NamesMessage.LineChange;
import io.roster.node.names.internal.NamesMessage.Waiters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells this node's waiters when to try for a name. That is only advice: an attempt is an ordinary
 * registration, so nodes that disagree about a line merely compete.
 *
 * <p>Each node announces its waiters to all others. When a name is free, the node of the first
 * waiter sees that by itself, so a hand-over needs no message beyond the release.
 */
public final class WaitingLines implements Machine<LineInput, LineEffect> {

  /** How long a free name waits for the first in its line. */
  public static final long SILENCE_NANOS = 1_000_000_000L;

  /** Attempts at a free name fail until all nodes have seen the release. Later ones back off. */
  private static final int PROMPT_TURNS = 3;

  private static final long RETRY_NANOS = 1_000_000L;

  /** A peer needs a departure only when the name is free, so it can travel with the release. */
  private static final long DEPARTURE_NANOS = 20_000_000L;

  private static final int BATCH_MAX = 100;

  private final NodeId self;
  private final LineTable table;
  private final LinePeers peers = new LinePeers();
  private final KeptPlaces kept = new KeptPlaces();
  private final Map<Long, Waiter> waiters = new LinkedHashMap<>();
  private final List<LineChange> unsent = new ArrayList<>();
  private final List<LineEffect> effects = new ArrayList<>();
  private final SequencedSet<WaitingLine> touched = new LinkedHashSet<>();

  /** The lines whose name is free. The others need no timer. */
  private final TreeSet<WaitingLine> timed =
      new TreeSet<>(
          Comparator.<WaitingLine>comparingLong(it -> it.reviewNanos).thenComparing(it -> it.name));

  private long nowNanos;
  private long flushNanos = NEVER;

  private static final class Waiter {
    final LineInput.Join request;
    final KeptPlaces.Place place;

    /** What the peers know of it. */
    @Nullable Joined announced;

    /** The start of its attempt, or {@code NEVER} between attempts. */
    long turnNanos = NEVER;

    boolean hasMissed;
    boolean isSkipped;

    Waiter(LineInput.Join request, KeptPlaces.Place place) {
      this.request = request;
      this.place = place;
    }
  }

  public WaitingLines(NodeId self, LineTable table) {
    this.self = self;
    this.table = table;
  }

  /** Whether any process or thread may return to a place. Thread-safe. */
  boolean keepsPlaces() {
    return !kept.isEmpty();
  }

  @Override
  public List<LineEffect> handle(LineInput input, long nowNanos) {
    this.nowNanos = nowNanos;
    switch (input) {
      case LineInput.Join request -> enter(request);
      case LineInput.Missed(long id) ->
          Optional.ofNullable(waiters.get(id)).ifPresent(this::missed);
      case LineInput.Quit(long id, boolean mayReturn) ->
          Optional.ofNullable(waiters.remove(id)).ifPresent(it -> quit(it, mayReturn));
      case LineInput.Served(ProcessName name, Object caller) -> kept.remove(name, caller);
      case LineInput.Changed(ProcessName name) -> table.line(name).ifPresent(this::ownerChanged);
      case LineInput.Releasing(ProcessName name) ->
          table.nodeOfNextLease(name).ifPresent(next -> announceRelease(name, next));
      case LineInput.Received(NodeId from, Waiters news) -> receive(from, news);
      case LineInput.LinkUp(NodeId peer) -> {
        flush();
        peers.linkUp(peer);
        if (!waiters.isEmpty()) {
          sendAll(peer);
        }
      }
      case LineInput.LinkDown(NodeId peer) -> {
        peers.linkDown(peer);
        removeAll(peer);
      }
      case LineInput.Aside(Set<NodeName> nodes) -> {
        peers.setAside(nodes);
        touched.addAll(table.lines());
      }
    }
    return settle();
  }

  @Override
  public List<LineEffect> tick(long nowNanos) {
    this.nowNanos = nowNanos;
    table.expire(nowNanos);
    kept.expire(nowNanos);
    while (!timed.isEmpty() && timed.first().reviewNanos <= nowNanos) {
      touched.add(timed.removeFirst());
    }
    flush();
    return settle();
  }

  @Override
  public long wakeNanos() {
    return Longs.min(
        flushNanos,
        table.expiryNanos(),
        kept.expiryNanos(),
        timed.isEmpty() ? NEVER : timed.first().reviewNanos);
  }

  private void enter(LineInput.Join request) {
    KeptPlaces.Place place =
        kept.remove(request.name(), request.caller())
            .orElseGet(() -> new KeptPlaces.Place(table.ticketFor(request), 0));
    var waiter = new Waiter(request, place);
    var joined =
        new Joined(request.id(), request.name(), place.ticket(), request.who(), request.isLease());
    waiters.put(request.id(), waiter);
    if (table.hasRoom()) {
      waiter.announced = joined;
      announce(joined, 0);
    }
    touched.add(table.add(new LinePlace(self, joined)));
  }

  private void quit(Waiter waiter, boolean mayReturn) {
    LineInput.Join request = waiter.request;
    if (mayReturn && !request.isLease() && !waiter.isSkipped) {
      boolean hadTurn =
          waiter.turnNanos != NEVER || (waiter.hasMissed && table.owner(request.name()).isEmpty());
      kept.keep(request, waiter.place, hadTurn, nowNanos);
    }
    withdraw(waiter, mayReturn);
  }

  private void withdraw(Waiter waiter, boolean mayReturn) {
    var left = new Left(waiter.request.id(), mayReturn);
    if (waiter.announced != null) {
      waiter.announced = null;
      ProcessName name = waiter.request.name();
      // Without other waiters, the line ends and hears of no release.
      boolean mayWait = !mayReturn && table.count(name) > 1 && table.owner(name).isPresent();
      announce(left, mayWait ? DEPARTURE_NANOS : 0);
    }
    remove(self, left);
  }

  private void announce(LineChange change, long delayNanos) {
    unsent.add(change);
    flushNanos = Math.min(flushNanos, nowNanos + delayNanos);
  }

  private void missed(Waiter waiter) {
    if (waiter.isSkipped) {
      enter(waiter.request);
      return;
    }
    waiter.turnNanos = NEVER;
    waiter.hasMissed = true;
    WaitingLine line = table.line(waiter.request.name()).orElseThrow();
    if (line.turns >= PROMPT_TURNS) {
      line.holdNanos =
          nowNanos + Doubling.delay(RETRY_NANOS, SILENCE_NANOS / 10, line.turns - PROMPT_TURNS);
    }
    touched.add(line);
  }

  private void ownerChanged(WaitingLine line) {
    flush();
    Optional<NodeId> owner = table.owner(line.name).map(Pid::node);
    LinePlace head = line.head;
    if (head != null && !head.node().equals(self) && line.offeredNanos != NEVER) {
      boolean isLate = line.offeredNanos < nowNanos - SILENCE_NANOS / 2;
      boolean hasWon = owner.equals(Optional.of(head.node()));
      if (isLate && !hasWon) {
        // Another node's second may have ended first. Without this, ours would never end.
        skip(head);
      } else if (!isLate && owner.isPresent() && (hasWon || head.waiter().isLease())) {
        peers.pardon(head.node()); // the host of a lease can be any node
      }
    }
    line.offeredNanos = NEVER;
    line.holdNanos = Long.MIN_VALUE;
    line.turns = 0;
    touched.add(line);
  }

  private void receive(NodeId from, Waiters news) {
    if (!peers.current().contains(from)) {
      return;
    }
    if (news.replacesAll()) {
      peers.replied(from);
      removeAll(from);
    }
    for (LineChange change : news.changes()) {
      switch (change) {
        case Left left -> remove(from, left);
        case Joined joined -> {
          remove(from, new Left(joined.id(), false));
          table.observe(joined.ticket());
          if (table.hasRoom()) {
            touched.add(table.add(new LinePlace(from, joined)));
          }
        }
      }
    }
    news.releasing().ifPresent(this::giveEarlyTurn);
    if (news.wantsAll()) {
      flush();
      sendAll(from);
    }
  }

  /** Tells only the next lease's node, because one that is passed over would compete. */
  private void announceRelease(ProcessName name, NodeId next) {
    flush();
    if (next.equals(self)) {
      giveEarlyTurn(name);
    } else {
      var news = new Waiters(List.of(), false, false, Optional.of(name));
      effects.add(new LineEffect.Send(List.of(next), news));
    }
  }

  /** If the attempt overtakes the release, the lease gets its usual turn afterwards. */
  private void giveEarlyTurn(ProcessName name) {
    table
        .line(name)
        .map(this::headOf)
        .filter(it -> it.node().equals(self) && it.waiter().isLease())
        .map(it -> waiters.get(it.waiter().id()))
        .filter(it -> it.turnNanos == NEVER)
        .ifPresent(this::giveTurn);
  }

  private void giveTurn(Waiter waiter) {
    waiter.turnNanos = nowNanos;
    effects.add(new LineEffect.Turn(waiter.request.id()));
  }

  /** A node that is set aside goes last, because all would wait for its late release. */
  private @Nullable LinePlace headOf(WaitingLine line) {
    LinePlace healthy = peers.isAside(self) ? line.first(node -> !peers.isAside(node)) : null;
    return healthy != null
        ? healthy
        : line.first(node -> node.equals(self) || peers.isHeeded(node, nowNanos));
  }

  private void remove(NodeId node, Left left) {
    table.remove(node, left, nowNanos).ifPresent(touched::add);
  }

  private void removeAll(NodeId node) {
    table.idsOf(node).forEach(id -> remove(node, new Left(id, true)));
  }

  private List<LineEffect> settle() {
    while (!touched.isEmpty()) {
      WaitingLine line = touched.removeFirst();
      timed.remove(line);
      line.reviewNanos = review(line);
      if (line.reviewNanos != NEVER) {
        timed.add(line);
      }
    }
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  /** Gives the head its turn, or skips it. Returns when to look again. */
  private long review(WaitingLine line) {
    Optional<Pid> owner = table.owner(line.name);
    owner.ifPresent(it -> line.lastOwner = it);
    LinePlace before = line.head;
    LinePlace head = headOf(line);
    line.head = head;
    // A node that is set aside gets its news late, so it cannot tell that a peer is silent.
    if (head == null || owner.isPresent() || (peers.isAside(self) && !head.node().equals(self))) {
      line.offeredNanos = NEVER;
      return NEVER;
    }
    boolean isLocal = head.node().equals(self);
    // The waiters of a peer share one second, however many of them fail in it.
    boolean isSame =
        before != null && (isLocal ? head.equals(before) : head.node().equals(before.node()));
    line.offeredNanos = isSame ? Math.min(line.offeredNanos, nowNanos) : nowNanos;
    Waiter waiter = isLocal ? waiters.get(head.waiter().id()) : null;
    long skipNanos =
        Math.min(line.offeredNanos, waiter == null ? NEVER : waiter.turnNanos) + SILENCE_NANOS;
    if (nowNanos >= skipNanos) {
      skip(head);
      return NEVER;
    }
    if (waiter != null && waiter.turnNanos == NEVER) {
      if (nowNanos < line.holdNanos) {
        return Math.min(line.holdNanos, skipNanos);
      }
      line.turns++;
      giveTurn(waiter);
    }
    return skipNanos;
  }

  /** A local waiter goes to the back, but only after its attempt, which could cost each round. */
  private void skip(LinePlace head) {
    if (head.node().equals(self)) {
      Waiter waiter = Objects.requireNonNull(waiters.get(head.waiter().id()));
      withdraw(waiter, false);
      waiter.isSkipped = true;
      if (waiter.turnNanos == NEVER) {
        enter(waiter.request);
      }
    } else {
      peers.lapsed(head.node(), nowNanos);
      effects.add(new LineEffect.Send(List.of(head.node()), new Waiters(List.of(), false, true)));
      touched.addAll(table.lines());
    }
  }

  private void flush() {
    if (!unsent.isEmpty()) {
      send(List.copyOf(peers.current()), unsent, false);
      unsent.clear();
      flushNanos = NEVER;
    }
  }

  private void sendAll(NodeId peer) {
    send(
        List.of(peer),
        waiters.values().stream()
            .<LineChange>flatMap(it -> Stream.ofNullable(it.announced))
            .toList(),
        true);
  }

  private void send(List<NodeId> to, List<LineChange> changes, boolean replacesAll) {
    for (int from = 0; from == 0 || from < changes.size(); from += BATCH_MAX) {
      var batch = List.copyOf(changes.subList(from, Math.min(changes.size(), from + BATCH_MAX)));
      effects.add(new LineEffect.Send(to, new Waiters(batch, replacesAll && from == 0, false)));
    }
  }
}
