package io.roster.net.client;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Backoff;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.ClientDialer.NodeConnection;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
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
 * node announces that it is leaving, the client stops sending and waits for the pending replies
 * before it reconnects, so that no later message overtakes an earlier one.
 *
 * <p>All mutable state is guarded by the lock.
 */
final class ClientConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final int PENDING_MAX = 65_536;
  private static final int ADDRESSES_MAX = 1024;

  /** The delay before the next address is dialed in parallel: the minimum of RFC 8305. */
  private static final Duration DIAL_DELAY = Duration.ofMillis(100);

  /** How long a leaving node may take to send its pending replies. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  private final String label;
  private final List<InetSocketAddress> seeds;
  private final ClientDialer dialer;
  private final Timers timers;
  private final LinkOptions options;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition connected = lock.newCondition();
  private final Map<Long, Pending> unsent = new LinkedHashMap<>();
  private final Map<Long, Pending> sent = new HashMap<>();

  /** Completing a request runs the caller's code, so it is deferred until the lock is released. */
  private final List<Runnable> completions = new ArrayList<>();

  private final Set<Dial> dialing = new HashSet<>();
  private final List<InetSocketAddress> untried = new ArrayList<>();
  private volatile List<InetSocketAddress> members = List.of();
  private volatile @Nullable NodeConnection connection;

  /** The dial that opened {@link #connection}. */
  private @Nullable Dial current;

  /** The latest refusal in the current round over all addresses. */
  private @Nullable String refusedInRound;

  /** The refusal of the last complete round. While it is set, requests fail immediately. */
  private volatile @Nullable String refusal;

  private @Nullable InetSocketAddress lastAddress;
  private @Nullable String lastFailure;
  private boolean leaving;
  private boolean closed;
  private int failedRounds;
  private long nextId = 1;

  private record Pending(
      long id,
      Operation operation,
      String traceparent,
      long deadlineNanos,
      Timers.Scheduled expiry,
      CompletableFuture<Result> future) {}

  ClientConnection(
      String label,
      Collection<InetSocketAddress> seeds,
      ClientDialer dialer,
      Timers timers,
      LinkOptions options) {
    this.label = label;
    this.seeds = List.copyOf(seeds);
    this.dialer = dialer;
    this.timers = timers;
    this.options = options;
    locked(this::dialNext);
  }

  private void locked(Runnable action) {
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

  private Timers.Scheduled after(Duration delay, Runnable action) {
    return timers.after(delay, () -> locked(action));
  }

  boolean awaitConnected(Duration timeout) {
    long nanos = timeout.toNanos();
    lock.lock();
    try {
      while (connection == null || leaving) {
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
    return Optional.ofNullable(connection).map(NodeConnection::node);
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
  CompletableFuture<Result> request(Operation operation, Duration timeout, String traceparent) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    var future = new CompletableFuture<Result>();
    locked(
        () -> {
          CallFailure rejection = rejection();
          if (rejection != null) {
            future.complete(new Result.Failure(rejection));
            return;
          }
          long id = nextId++;
          var expiry = after(timeout, () -> expire(id));
          send(new Pending(id, operation, traceparent, deadlineNanos, expiry, future));
        });
    return future;
  }

  private @Nullable CallFailure rejection() {
    String reason = closed ? "the client is closed" : refusal;
    if (reason != null) {
      return new CallFailure.NotSent(reason);
    }
    int pending = unsent.size() + sent.size();
    return pending >= PENDING_MAX ? new CallFailure.Overloaded(null, pending) : null;
  }

  private void send(Pending pending) {
    if (connection == null || leaving || !unsent.isEmpty()) {
      unsent.put(pending.id, pending);
      return;
    }
    long millis =
        Math.max(1, TimeUnit.NANOSECONDS.toMillis(pending.deadlineNanos - System.nanoTime()));
    var request = new Request(pending.id, pending.operation, millis, pending.traceparent);
    switch (connection.send(ClientWire.encode(request))) {
      case Sent.Queued() -> sent.put(pending.id, pending);
      // onClosed follows. The request waits for the next connection.
      case Sent.NotConnected() -> unsent.put(pending.id, pending);
      case Sent.Overloaded(long buffered) ->
          fail(pending, new CallFailure.Overloaded(null, buffered));
      case Sent.TooLarge(long bytes, long bytesMax) ->
          fail(pending, new CallFailure.TooLarge(bytes, bytesMax));
    }
  }

  private void expire(long id) {
    var waiting = unsent.remove(id);
    var pending = sent.remove(id);
    if (waiting != null) {
      String cause = lastFailure == null ? "" : " (" + lastFailure + ")";
      fail(waiting, new CallFailure.NotSent("no connection to any node in time" + cause));
    } else if (pending != null) {
      fail(pending, new CallFailure.Unknown("no reply in time"));
      if (connection != null) {
        connection.send(ClientWire.encode(new Request(id, new Operation.Cancel(), 1, "")));
      }
      leaveIfDrained();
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

  private void failSent(String reason) {
    sent.values().forEach(pending -> fail(pending, new CallFailure.Unknown(reason)));
    sent.clear();
  }

  /** Each round dials every address once, in random order, and the previous node last. */
  private void dialNext() {
    if (closed || connection != null || (untried.isEmpty() && !dialing.isEmpty())) {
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
    leaving = false;
    current = dial;
    connection = opened;
    var queued = List.copyOf(unsent.values());
    unsent.clear();
    queued.forEach(this::send);
    connected.signalAll();
    LOG.debug("{}: connected to {}", label, opened.node());
  }

  private void dialFailed(Dial dial, boolean refused, String reason) {
    if (!dialing.remove(dial)) {
      return;
    }
    LOG.debug("{}: cannot connect to {}: {}", label, dial.address, reason);
    var node = dial.address.getHostString() + ":" + dial.address.getPort();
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
    var pending = sent.remove(response.id());
    if (pending != null) {
      complete(pending, response.result());
    } else if (from == current && response.result() instanceof Result.Members(var addresses)) {
      members = addresses.stream().limit(ADDRESSES_MAX).toList();
    } else if (from == current && response.result() instanceof Result.Leaving) {
      leaving = true;
      after(DRAIN_TIMEOUT, () -> reconnect(from, "the node stopped before it replied"));
    }
    leaveIfDrained();
  }

  private void leaveIfDrained() {
    if (leaving && sent.isEmpty() && current != null) {
      reconnect(current, "the node is leaving");
    }
  }

  private void reconnect(Dial from, String reason) {
    var old = connection;
    if (from != current || old == null) {
      return;
    }
    LOG.debug("{}: disconnected from {}: {}", label, from.address, reason);
    failSent(reason);
    connection = null;
    current = null;
    leaving = false;
    lastAddress = from.address;
    if (!closed) {
      old.close();
      dialNext();
    }
  }

  @Override
  public void close() {
    locked(
        () -> {
          closed = true;
          failUnsent("the client is closed");
          failSent("the client was closed");
          if (connection != null) {
            connection.close();
          }
        });
  }

  /** One connection attempt and, if it succeeds, the listener of that connection. */
  private final class Dial implements ClientDialer.Listener {
    private final InetSocketAddress address;

    Dial(InetSocketAddress address) {
      this.address = address;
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
      locked(() -> reconnect(this, "connection lost: " + reason));
    }

    @Override
    public void onFailed(boolean refused, String reason) {
      locked(() -> dialFailed(this, refused, reason));
    }
  }
}
