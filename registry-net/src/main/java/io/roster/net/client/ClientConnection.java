package io.roster.net.client;

import com.google.protobuf.ByteString;
import io.netty.util.NetUtil;
import io.roster.core.identity.NodeId;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Backoff;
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
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection, which moves to another node when it is lost. Thread-safe.
 *
 * <p>Only unsent requests move to a new connection. Sent requests fail with {@code Unknown}. When a
 * node announces that it is leaving, the client connects to another node and keeps the old
 * connection until it has all replies. Meanwhile it holds new messages to the recipients that have
 * not replied, so that no later message overtakes an earlier one.
 *
 * <p>All mutable state is guarded by the lock.
 *
 * <p>Waiting for all replies before reconnecting would let one slow call delay all others. The hold
 * ends after two seconds, because a server may defer a reply on purpose.
 */
final class ClientConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final int PENDING_MAX = 65_536;
  private static final int ADDRESSES_MAX = 1024;

  /** The delay before the next address is dialed in parallel: the minimum of RFC 8305. */
  private static final Duration DIAL_DELAY = Duration.ofMillis(100);

  /** Limits the wait behind an earlier message, whose recipient may defer its reply on purpose. */
  private static final Duration HOLD_MAX = Duration.ofSeconds(2);

  final ClientTopics topics;
  private final String label;
  private final List<InetSocketAddress> seeds;

  /** Whether to use the addresses that nodes announce. */
  private final boolean discovers;

  private final ClientDialer dialer;
  private final Timers timers;
  private final LinkOptions options;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition connected = lock.newCondition();
  private final Map<Long, Pending> unsent = new LinkedHashMap<>();

  /** The open connections: {@link #current}, and those to leaving nodes that still owe replies. */
  private final List<Dial> open = new ArrayList<>();

  /** Completing a request runs the caller's code, so it is deferred until the lock is released. */
  private final List<Runnable> completions = new ArrayList<>();

  private final Set<Dial> dialing = new HashSet<>();
  private final List<InetSocketAddress> untried = new ArrayList<>();
  private volatile List<InetSocketAddress> members = List.of();

  /** The connection for new requests. */
  private volatile @Nullable Dial current;

  /** The latest refusal in the current round over all addresses. */
  private @Nullable String refusedInRound;

  /** The refusal of the last complete round. While it is set, requests fail immediately. */
  private volatile @Nullable String refusal;

  private @Nullable InetSocketAddress lastAddress;
  private @Nullable String lastFailure;
  private boolean closed;
  private int failedRounds;
  private long nextId = 1;

  private record Pending(
      long id,
      Operation operation,
      String traceparent,
      long deadlineNanos,
      Timers.Scheduled expiry,
      CompletableFuture<Result> future) {

    @Nullable Recipient recipient() {
      return operation instanceof Operation.Deliver message ? message.to() : null;
    }
  }

  ClientConnection(
      ProcessSystem system,
      Collection<InetSocketAddress> seeds,
      boolean discovers,
      ClientDialer dialer,
      LinkOptions options) {
    this.label = system.node().name().value();
    this.seeds = List.copyOf(seeds);
    this.discovers = discovers;
    this.dialer = dialer;
    this.timers = system.timers();
    this.options = options;
    this.topics = new ClientTopics(this, TopicListeners.of(system));
    locked(this::dialNext);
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

  Optional<String> refusal() {
    return Optional.ofNullable(refusal);
  }

  Set<InetSocketAddress> addresses() {
    var all = new LinkedHashSet<>(members);
    all.addAll(seeds);
    return all;
  }

  /** The future never completes exceptionally. */
  RequestFuture request(Operation operation, Duration timeout, String traceparent) {
    long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    var future = new RequestFuture();
    locked(
        () -> {
          CallFailure rejection = rejection();
          if (rejection != null) {
            future.complete(new Result.Failure(rejection));
            return;
          }
          long id = nextId++;
          future.id = id;
          var expiry = after(timeout, () -> expire(id));
          send(new Pending(id, operation, traceparent, deadlineNanos, expiry, future));
        });
    return future;
  }

  final class RequestFuture extends CompletableFuture<Result> {
    private long id;

    /** Ends the request now, as its timeout would. */
    void abandon() {
      locked(() -> expire(id));
    }
  }

  private @Nullable CallFailure rejection() {
    String reason = closed ? "the client is closed" : refusal;
    if (reason != null) {
      return new CallFailure.NotSent(reason);
    }
    int pending = unsent.size();
    for (Dial dial : open) {
      pending += dial.sent.size();
    }
    return pending >= PENDING_MAX ? new CallFailure.Overloaded(null, pending) : null;
  }

  private void send(Pending pending) {
    Dial to = current;
    if (to == null || isHeld(pending)) {
      postpone(pending);
      return;
    }
    long millis =
        Math.max(1, TimeUnit.NANOSECONDS.toMillis(pending.deadlineNanos - System.nanoTime()));
    var request = new Request(pending.id, pending.operation, millis, pending.traceparent);
    switch (to.connection().send(ClientWire.encode(request))) {
      case Sent.Queued() -> to.sent.put(pending.id, pending);
      // onClosed follows. The request waits for the next connection.
      case Sent.NotConnected() -> postpone(pending);
      case Sent.Overloaded(long buffered) ->
          fail(pending, new CallFailure.Overloaded(null, buffered));
      case Sent.TooLarge(long bytes, long bytesMax) ->
          fail(pending, new CallFailure.TooLarge(bytes, bytesMax));
    }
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
      String cause = lastFailure == null ? "" : " (" + lastFailure + ")";
      String reason =
          isHeld(waiting)
              ? "an earlier call through a leaving node had no reply in time"
              : "no connection to any node in time" + cause;
      fail(waiting, new CallFailure.NotSent(reason));
    }
    for (Dial dial : List.copyOf(open)) {
      if (dial.sent.containsKey(id)) {
        dial.connection().send(ClientWire.encode(new Request(id, new Operation.Cancel(), 1, "")));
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
    if (dial != current) {
      var recipient = pending.recipient();
      if (dial.sent.isEmpty()) {
        disconnect(dial, "the node is leaving");
      } else if (recipient != null && dial.held.remove(recipient, 1)) {
        sendUnsent();
      } else if (recipient != null) {
        dial.held.computeIfPresent(recipient, (_, count) -> count - 1);
      }
    }
  }

  private void complete(Pending pending, Result result) {
    completions.add(
        () -> {
          pending.expiry.cancel();
          pending.future.complete(result);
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

  /** Each round dials every address once, in random order, and the previous node last. */
  private void dialNext() {
    if (closed || current != null || (untried.isEmpty() && !dialing.isEmpty())) {
      return;
    }
    if (untried.isEmpty()) {
      untried.addAll(addresses());
      Collections.shuffle(untried);
      if (lastAddress != null && untried.remove(lastAddress)) {
        untried.addLast(lastAddress);
      }
      refusedInRound = null;
    }
    var dial = new Dial(untried.removeFirst());
    dialing.add(dial);
    // A partitioned node does not respond at all, so dialing in sequence would take too long.
    after(
        DIAL_DELAY,
        () -> {
          if (dialing.contains(dial)) {
            dialNext();
          }
        });
    dialer.dial(dial.address, dial);
  }

  private void opened(Dial dial, NodeConnection opened) {
    if (closed || !dialing.contains(dial)) {
      opened.close();
      return;
    }
    dialing.clear();
    untried.clear();
    refusal = null;
    lastFailure = null;
    failedRounds = 0;
    dial.connection = opened;
    open.add(dial);
    current = dial;
    topics.onConnected();
    sendUnsent();
    connected.signalAll();
    LOG.debug("{}: connected to {}", label, opened.node());
  }

  private void dialFailed(Dial dial, boolean refused, String reason) {
    if (!dialing.remove(dial)) {
      return;
    }
    LOG.debug("{}: cannot connect to {}: {}", label, dial.address, reason);
    var node = NetUtil.toSocketAddressString(dial.address);
    lastFailure = node + ": " + reason;
    if (refused) {
      refusedInRound = "the node at " + node + " refuses this client: " + reason;
    }
    if (!untried.isEmpty()) {
      after(Duration.ofMillis(1), this::dialNext);
    } else if (dialing.isEmpty()) {
      // Report a refusal even if other nodes were unreachable. A timeout would hide the cause.
      refusal = refusedInRound;
      if (refusedInRound != null) {
        failUnsent(refusedInRound);
      }
      var times = options.times();
      double random = ThreadLocalRandom.current().nextDouble();
      after(
          Backoff.pause(times.redialMin(), times.redialMax(), failedRounds++, random),
          this::dialNext);
    }
  }

  private void receive(Dial from, Response response) {
    if (from == current && response.result() instanceof Result.Members(var addresses)) {
      members = addresses.stream().limit(discovers ? ADDRESSES_MAX : 0).toList();
    } else if (from == current && response.result() instanceof Result.Leaving) {
      onLeaving(from);
    } else if (from == current && response.result() instanceof Result.Published publication) {
      topics.onPublished(publication);
    } else {
      finish(from, response.id(), response.result());
    }
  }

  private void onLeaving(Dial from) {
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
    replace(from);
  }

  private void disconnect(Dial from, String reason) {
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
    lastAddress = old.address;
    dialNext();
  }

  @Override
  public void close() {
    locked(
        () -> {
          closed = true;
          failUnsent("the client is closed");
          List.copyOf(open).forEach(dial -> disconnect(dial, "the client was closed"));
        });
  }

  /** One connection attempt and, if it succeeds, the listener of that connection. */
  private final class Dial implements ClientDialer.Listener {
    private final InetSocketAddress address;
    private final Map<Long, Pending> sent = new HashMap<>();

    /** While the node leaves: the number of sent messages without a reply, by recipient. */
    private final Map<Recipient, Integer> held = new HashMap<>();

    private @Nullable NodeConnection connection;

    Dial(InetSocketAddress address) {
      this.address = address;
    }

    NodeConnection connection() {
      return Objects.requireNonNull(connection, "invariant: the dial has succeeded");
    }

    @Override
    public void onOpen(NodeConnection opened) {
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
      locked(() -> dialFailed(this, refused, reason));
    }
  }
}
