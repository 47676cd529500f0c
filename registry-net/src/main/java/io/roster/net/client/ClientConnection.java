package io.roster.net.client;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.internal.call.ClientPlatform;
import io.roster.net.internal.dns.HostLookups;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.ClientDialer.NodeConnection;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.WireException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A client's connection, which moves to another node when it is lost. Thread-safe.
 *
 * <p>Only unsent requests move to a new connection. Sent requests fail with {@code Unknown}. When a
 * node announces that it is leaving, the client connects to another node and keeps the old
 * connection until it has all replies. Meanwhile it holds new messages to the recipients that have
 * not replied, so that no later message overtakes an earlier one. It {@linkplain #departure moves
 * on} from a node that cannot serve it in the same way, but only once it has the next connection.
 *
 * <p>A node with too many clients offers another one, which starts a {@link PlannedMove}.
 *
 * <p>All mutable state is guarded by the lock.
 *
 * <p>Waiting for all replies before reconnecting would let one slow call delay all others. The hold
 * ends after two seconds, because a server may defer a reply on purpose.
 */
final class ClientConnection implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ClientConnection.class);
  private static final int PENDING_MAX = 65_536;

  /** Includes the old connections that still owe replies. At this limit, the client stays. */
  private static final int OPEN_MAX = 64;

  /** The least time between two attempts to move on. */
  private static final Duration MOVE_GAP = Duration.ofMillis(500);

  /** Limits the wait behind an earlier message, whose recipient may defer its reply on purpose. */
  private static final Duration HOLD_MAX = Duration.ofSeconds(2);

  final ClientTopics topics;
  private final String label;
  private final ClientDialer dialer;
  private final Timers timers;
  private final Timers callTimers;
  private final NodeSearch search;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition connected = lock.newCondition();
  private final Map<Long, Pending> unsent = new LinkedHashMap<>();

  /** The open connections: {@link #current}, and those to leaving nodes that still owe replies. */
  private final List<Dial> open = new ArrayList<>();

  /** Completing a request runs the caller's code, so it is deferred until the lock is released. */
  private final List<Runnable> completions = new ArrayList<>();

  /** The connection for new requests. */
  private volatile @Nullable Dial current;

  /** The refusal of the last complete round. While it is set, requests fail immediately. */
  private volatile @Nullable String refusal;

  /** The dialer has one thread for all connections. Null until the first has opened. */
  private volatile @Nullable Thread ioThread;

  private @Nullable PlannedMove move;

  /** The connection that the move has opened. */
  private @Nullable Dial next;

  private boolean closed;
  private boolean hasJustMoved;
  private long nextId = 1;

  private record Pending(
      long id,
      Operation operation,
      String traceparent,
      long deadlineNanos,
      Timers.Scheduled expiry,
      RequestFuture future) {

    @Nullable Recipient recipient() {
      return operation instanceof Operation.Deliver message ? message.to() : null;
    }

    /** All messages share a key, because different names and a pid can mean one process. */
    long key() {
      return operation instanceof Operation.Deliver ? 1 : 0;
    }
  }

  ClientConnection(
      ProcessSystem system,
      TopicListeners listeners,
      NodeAddresses addresses,
      HostLookups.Source<InetSocketAddress> dns,
      ClientPlatform platform,
      LinkOptions options) {
    this.label = system.node().name().value();
    this.dialer = platform.dialer();
    this.timers = platform.timers();
    this.callTimers = system.timers();
    this.search =
        new NodeSearch(
            addresses, new HostLookups<>("dns@" + label, dns), options.times(), new Dials());
    this.topics = new ClientTopics(this, listeners);
    locked(search::findAny);
  }

  void locked(Runnable action) {
    List<Runnable> due = List.of();
    lock.lock();
    try {
      action.run();
    } finally {
      if (!completions.isEmpty() && lock.getHoldCount() == 1) {
        due = List.copyOf(completions);
        completions.clear();
      }
      lock.unlock();
      due.forEach(Runnable::run);
    }
  }

  Timers.Scheduled after(Duration delay, Runnable action) {
    return timers.after(delay, () -> locked(action));
  }

  boolean awaitConnected(Duration timeout) {
    long nanos = timeout.toNanos();
    lock.lock();
    try {
      while (current == null) {
        if (nanos <= 0 || closed || refusal != null) {
          return false;
        }
        nanos = connected.awaitNanos(nanos);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  Optional<NodeId> node() {
    return Optional.ofNullable(current).map(dial -> dial.connection().node());
  }

  boolean isOnIoThread() {
    return Thread.currentThread().equals(ioThread);
  }

  Optional<String> refusal() {
    return Optional.ofNullable(refusal);
  }

  Set<InetSocketAddress> addresses() {
    return search.addresses.all();
  }

  /**
   * Call it before a request, and run the result if the node could not serve that. The client then
   * looks for another node, unless it has moved meanwhile. No request fails because of that.
   */
  Runnable departure() {
    Dial from = current;
    return () -> locked(() -> moveOn(from));
  }

  private void moveOn(@Nullable Dial from) {
    if (from == null || from != current || hasJustMoved || open.size() >= OPEN_MAX) {
      return;
    }
    giveUpMove();
    hasJustMoved = true;
    after(MOVE_GAP, () -> hasJustMoved = false);
    search.addresses.onLeft(from.address);
    search.findOther();
  }

  /** The future never completes exceptionally. */
  RequestFuture request(Operation operation, Duration timeout, String traceparent) {
    long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    var future = new RequestFuture();
    locked(
        () -> {
          CallFailure rejection = rejection(operation);
          if (rejection != null) {
            future.complete(new Result.Failure(rejection));
            return;
          }
          long id = nextId++;
          future.id = id;
          Timers clock = operation instanceof Operation.Registry ? timers : callTimers;
          var expiry = clock.after(timeout, future::abandon);
          send(new Pending(id, operation, traceparent, deadlineNanos, expiry, future));
        });
    return future;
  }

  final class RequestFuture extends CompletableFuture<Result> {
    private long id;
    private volatile boolean isAnswered;

    /** Whether the result is from a node, and not from this client. */
    boolean isAnswered() {
      return isAnswered;
    }

    /** Ends the request now, as its timeout would. */
    void abandon() {
      locked(() -> expire(id));
    }
  }

  private @Nullable CallFailure rejection(Operation operation) {
    String reason = closed ? "the client is closed" : refusal;
    if (reason != null) {
      return new CallFailure.NotSent(reason);
    }
    int pending = unsent.size();
    for (Dial dial : open) {
      pending += dial.sent.size();
    }
    return pending >= PENDING_MAX && !operation.isRenewal()
        ? new CallFailure.Overloaded(null, pending)
        : null;
  }

  private void send(Pending pending) {
    if (pending.operation instanceof Operation.Listen) {
      giveUpMove(); // its connection has the former topics
    }
    Dial to = current;
    long leftNanos = pending.deadlineNanos - System.nanoTime();
    if (to == null
        || isHeld(pending)
        || (move != null && move.holds(pending.operation, Duration.ofNanos(leftNanos)))) {
      postpone(pending);
      return;
    }
    long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos));
    var request = new Request(pending.id, pending.operation, millis, pending.traceparent);
    switch (transmit(to.connection(), request, pending.key())) {
      case Sent.Queued() -> to.sent.put(pending.id, pending);
      // onClosed follows. The request waits for the next connection.
      case Sent.NotConnected() -> postpone(pending);
      case Sent.Overloaded(long buffered) ->
          fail(pending, new CallFailure.Overloaded(null, buffered));
      case Sent.TooLarge(long bytes, long bytesMax) ->
          fail(pending, new CallFailure.TooLarge(bytes, bytesMax));
    }
  }

  /** Large messages delay only later messages, and take no room from renewals. */
  private static Sent transmit(NodeConnection connection, Request request, long key) {
    ByteString frame = ClientWire.encode(request);
    Sent sent = connection.send(frame, key);
    return sent instanceof Sent.Overloaded && request.operation().isRenewal()
        ? connection.sendVital(frame)
        : sent;
  }

  /** A change of a subscription is for one connection. The next one gets the current topics. */
  private void postpone(Pending pending) {
    if (pending.operation instanceof Operation.Listen) {
      fail(pending, new CallFailure.NotSent("no connection"));
    } else {
      unsent.put(pending.id, pending);
    }
  }

  private boolean isHeld(Pending pending) {
    for (Dial dial : open) {
      if (!dial.held.isEmpty() && dial.held.containsKey(pending.recipient())) {
        return true;
      }
    }
    return false;
  }

  private void sendUnsent() {
    var queued = List.copyOf(unsent.values());
    unsent.clear();
    queued.forEach(this::send);
  }

  private void expire(long id) {
    var waiting = unsent.remove(id);
    if (waiting != null) {
      String cause = search.lastFailure() == null ? "" : " (" + search.lastFailure() + ")";
      String reason =
          isHeld(waiting)
              ? "an earlier call through a leaving node had no reply in time"
              : "no connection to any node in time" + cause;
      fail(waiting, new CallFailure.NotSent(reason));
    }
    for (Dial dial : List.copyOf(open)) {
      Pending sent = dial.sent.get(id);
      if (sent != null) {
        var cancel = new Request(id, new Operation.Cancel(), 1, "");
        dial.connection().send(ClientWire.encode(cancel), sent.key());
        finish(dial, id, new Result.Failure(new CallFailure.Unknown("no reply in time")));
      }
    }
  }

  private void finish(Dial dial, long id, Result result) {
    var pending = dial.sent.remove(id);
    if (pending == null) {
      return;
    }
    complete(pending, result);
    if (move != null && dial == current) {
      move.onFinished(id, pending.future.isAnswered);
    } else if (dial != current) {
      var recipient = pending.recipient();
      if (dial.sent.isEmpty()) {
        disconnect(dial, "the node is leaving");
      } else if (recipient != null && dial.held.remove(recipient, 1)) {
        sendUnsent();
      } else if (recipient != null) {
        dial.held.computeIfPresent(recipient, (key, count) -> count - 1);
      }
    }
  }

  private void complete(Pending pending, Result result) {
    completions.add(
        () -> {
          if (pending.operation instanceof Operation.Registry) {
            // A poll that follows sets its timer behind this one, which wakes no thread.
            pending.future.complete(result);
            pending.expiry.cancel();
          } else {
            pending.expiry.cancel();
            pending.future.complete(result);
          }
        });
  }

  private void fail(Pending pending, CallFailure failure) {
    complete(pending, new Result.Failure(failure));
  }

  private void failUnsent(String reason) {
    unsent.values().forEach(pending -> fail(pending, new CallFailure.NotSent(reason)));
    unsent.clear();
    connected.signalAll();
  }

  private void opened(Dial dial, NodeConnection opened) {
    Dial old = current;
    if (old != null && old.connection().node().equals(opened.node())) {
      search.onFailed(dial.attempt, false, "it is the same node");
    }
    if (!search.accept(dial.attempt)) {
      opened.close();
      return;
    }
    refusal = null;
    dial.connection = opened;
    if (move != null) {
      next = dial;
      move.onOpen(opened, topics.all());
      return;
    }
    open.add(dial);
    current = dial;
    topics.onConnected();
    if (old != null) {
      retire(old);
    }
    sendUnsent();
    connected.signalAll();
    LOG.debug("{}: connected to {}", label, opened.node());
  }

  private void receive(Dial from, Response response) {
    if (move != null && from == current && move.takesFromOld(response)) {
      return;
    }
    if (move != null && from == next) {
      move.onResponseOfNext(response);
    } else if (from == current && response.result() instanceof Result.Offer offer) {
      onOffer(from, offer);
    } else if (from == current && response.result() instanceof Result.Members(var addresses)) {
      search.addresses.onAnnounced(addresses);
    } else if (from == current && response.result() instanceof Result.Leaving) {
      onLeaving(from);
    } else if (from == current && response.result() instanceof Result.Published publication) {
      topics.onPublished(publication);
    } else {
      Pending pending = from.sent.get(response.id());
      if (pending != null) {
        pending.future.isAnswered = true;
      }
      finish(from, response.id(), response.result());
    }
  }

  private void onOffer(Dial from, Result.Offer offer) {
    if (move == null
        && open.size() == 1
        && search.isIdle()
        && search.addresses.mayMoveTo(offer.address())) {
      move = new PlannedMove(new Move(from), from.connection(), offer.node());
      search.findOnly(offer.address());
    }
  }

  private void giveUpMove() {
    if (move != null) {
      move.giveUp();
    }
  }

  private void onLeaving(Dial from) {
    from.isEnding = true;
    giveUpMove();
    search.addresses.onSentAway();
    retire(from);
    if (from == current) {
      replace(from);
    }
  }

  /** Keeps a connection only for the replies that it owes. */
  private void retire(Dial from) {
    if (from.sent.isEmpty()) {
      disconnect(from, "the node is leaving");
      return;
    }
    for (Pending pending : from.sent.values()) {
      var recipient = pending.recipient();
      if (recipient != null) {
        from.held.merge(recipient, 1, Integer::sum);
      }
    }
    after(
        HOLD_MAX,
        () -> {
          from.held.clear();
          sendUnsent();
        });
  }

  private void disconnect(Dial from, String reason) {
    if (from == current || from == next) {
      from.isEnding = true;
      giveUpMove();
    }
    if (!open.remove(from)) {
      return;
    }
    LOG.debug("{}: disconnected from {}: {}", label, from.address, reason);
    from.sent.values().forEach(pending -> fail(pending, new CallFailure.Unknown(reason)));
    from.sent.clear();
    from.connection().close();
    if (from == current) {
      replace(from);
    } else {
      sendUnsent();
    }
  }

  private void replace(Dial old) {
    current = null;
    search.addresses.onLeft(old.address);
    if (!closed) {
      search.findAny();
    }
  }

  @Override
  public void close() {
    locked(
        () -> {
          closed = true;
          search.stop();
          failUnsent("the client is closed");
          List.copyOf(open).forEach(dial -> disconnect(dial, "the client was closed"));
        });
  }

  private final class Move implements PlannedMove.Owner {
    private final Dial old;

    Move(Dial old) {
      this.old = old;
    }

    @Override
    public long nextId() {
      return nextId++;
    }

    @Override
    public Set<Long> unanswered(PlannedMove.Kind kind) {
      return idsOf(old.sent, kind);
    }

    private static Set<Long> idsOf(Map<Long, Pending> requests, PlannedMove.Kind kind) {
      return Set.copyOf(
          Maps.filterValues(requests, it -> PlannedMove.Kind.of(it.operation) == kind).keySet());
    }

    @Override
    public Timers.Scheduled after(Duration delay, Runnable action) {
      return ClientConnection.this.after(delay, action);
    }

    @Override
    public void stay(List<Response> fromOld) {
      move = null;
      next = null;
      search.stop();
      fromOld.forEach(response -> receive(old, response));
      if (!old.isEnding) {
        sendUnsent();
      }
    }

    @Override
    public void move(List<Result.Published> fromOld, Result.Synced cut, List<Response> fromNext) {
      Dial to = Objects.requireNonNull(next, "invariant: the move has a connection");
      move = null;
      next = null;
      fromOld.forEach(topics::onPublished);
      topics.onMoved(cut);
      endPolls(old.sent);
      endPolls(unsent);
      open.add(to);
      current = to;
      retire(old);
      fromNext.forEach(response -> receive(to, response));
      sendUnsent();
      LOG.debug("{}: moved to {}, which has fewer clients", label, to.connection().node());
    }

    private void endPolls(Map<Long, Pending> requests) {
      for (long id : idsOf(requests, PlannedMove.Kind.POLL)) {
        complete(Objects.requireNonNull(requests.remove(id)), new Result.Leaving());
      }
    }
  }

  private final class Dials implements NodeSearch.Owner {
    @Override
    public void dial(NodeSearch.Attempt attempt) {
      dialer.dial(attempt.address(), new Dial(attempt));
    }

    @Override
    public void locked(Runnable action) {
      ClientConnection.this.locked(action);
    }

    @Override
    public Timers.Scheduled after(Duration delay, Runnable action) {
      return ClientConnection.this.after(delay, action);
    }

    @Override
    public void onRoundFailed(@Nullable String reason) {
      refusal = reason;
      if (reason != null) {
        failUnsent(reason);
      }
    }
  }

  /** One connection attempt and, if it succeeds, the listener of that connection. */
  private final class Dial implements ClientDialer.Listener {
    private final NodeSearch.Attempt attempt;
    private final InetSocketAddress address;
    private final Map<Long, Pending> sent = new HashMap<>();

    /** While the node leaves: the number of sent messages without a reply, by recipient. */
    private final Map<Recipient, Integer> held = new HashMap<>();

    private @Nullable NodeConnection connection;

    /** The requests that a move has held then wait for the next connection. */
    private boolean isEnding;

    Dial(NodeSearch.Attempt attempt) {
      this.attempt = attempt;
      this.address = attempt.address();
    }

    NodeConnection connection() {
      return Objects.requireNonNull(connection, "invariant: the dial has succeeded");
    }

    @Override
    public void onOpen(NodeConnection opened) {
      ioThread = Thread.currentThread();
      locked(() -> opened(this, opened));
    }

    @Override
    public void onFrame(ByteString payload) {
      try {
        var response = ClientWire.decodeResponse(payload);
        locked(() -> receive(this, response));
      } catch (WireException e) {
        LOG.warn("{}: invalid response from {}: {}", label, address, e.getMessage());
      }
    }

    @Override
    public void onClosed(String reason) {
      locked(() -> disconnect(this, "connection lost: " + reason));
    }

    @Override
    public void onFailed(boolean refused, String reason) {
      LOG.debug("{}: cannot connect to {}: {}", label, address, reason);
      locked(() -> search.onFailed(attempt, refused, reason));
    }
  }
}
