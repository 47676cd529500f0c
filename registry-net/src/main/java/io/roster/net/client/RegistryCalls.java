package io.roster.net.client;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.internal.Waits;
import io.roster.net.internal.call.InNodeLink;
import io.roster.net.internal.lease.ChangeWindow;
import io.roster.net.internal.lease.SharedRenewals;
import io.roster.net.internal.lease.UnavailableException;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Sends a client's requests to the registry, and tracks its watches and leases. Thread-safe. */
final class RegistryCalls {
  /** Longer than any wait of a request on a node. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  static final Duration RETRY = Duration.ofMillis(100);

  private static final int MANY = 100;
  private static final Duration SETTLING_EACH = Duration.ofMillis(5);
  private static final Duration SETTLING_MAX = Duration.ofSeconds(3);

  final Timers timers;
  final ZombieWatch zombies;
  final boolean isInNode;
  final SharedRenewals renewals;

  /** Returns who owns a lock that the current thread takes. */
  final Supplier<Object> caller;

  /** Counts the confirmed renewals of all leases. */
  final AtomicLong confirmations = new AtomicLong();

  /** When a lease last got any reply to its opening or to a renewal. */
  volatile long repliedNanos;

  final WatchPolls polls = new WatchPolls(request -> send(request, TIMEOUT));
  final WatchRestarts restarts = new WatchRestarts(this::awaitsManyRenewals);

  /** What to run when the client closes. Each result completes when the nodes have confirmed. */
  private final Map<Object, Supplier<CompletableFuture<?>>> closers = new ConcurrentHashMap<>();

  private final BiFunction<Operation, Duration, CompletableFuture<Result>> connection;
  private final Supplier<Optional<String>> refusal;
  private final Supplier<Runnable> departure;
  private final BooleanSupplier isOnIoThread;
  private final ChangeWindow changes = new ChangeWindow();
  private final AtomicLong watches = new AtomicLong();
  private final AtomicBoolean isSettling = new AtomicBoolean();
  private volatile boolean isClosed;

  RegistryCalls(
      BiFunction<Operation, Duration, CompletableFuture<Result>> connection,
      Supplier<Optional<String>> refusal,
      Supplier<Runnable> departure,
      Ticker ticker,
      Timers timers,
      BooleanSupplier isOnIoThread) {
    this.connection = connection;
    this.refusal = refusal;
    this.departure = departure;
    this.timers = timers;
    this.isOnIoThread = isOnIoThread;
    zombies = new ZombieWatch(ticker, timers, new FailureLog(ticker, timers));
    isInNode = false;
    caller = Thread::currentThread;
    renewals = new SharedRenewals(timers, this::send);
  }

  RegistryCalls(InNodeLink link) {
    connection = link::request;
    refusal = Optional::empty;
    departure = () -> () -> {};
    timers = link.timers();
    isOnIoThread = () -> false;
    zombies = link.zombies();
    isInNode = true;
    caller = link::caller;
    renewals = new SharedRenewals(timers, this::send);
  }

  /** A refusal that lasts until somebody changes the options of the nodes or the client. */
  static final class Forbidden extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    Forbidden(String message) {
      super(message);
    }
  }

  /** Whether a wait for a reply would block the thread that receives it. */
  boolean isOnIoThread() {
    return isOnIoThread.getAsBoolean();
  }

  String closeReason() {
    return isInNode ? "the node has stopped" : "the client was closed";
  }

  void checkOpen() {
    if (isClosed) {
      throw new IllegalStateException(closeReason());
    }
  }

  long nextWatch() {
    return watches.incrementAndGet();
  }

  /** The future never completes exceptionally. Dependent stages must not block. */
  CompletableFuture<RegistryReply> send(RegistryRequest request, Duration timeout) {
    ByteString bytes = RegistryWire.REQUESTS.encode(request);
    return isBulk(request)
        ? changes.submit(
            bytes.size(),
            request instanceof RegistryRequest.Release,
            () -> send(request, bytes, timeout))
        : send(request, bytes, timeout);
  }

  /** A wait would hold the window for long, and a lock should not queue behind names. */
  private static boolean isBulk(RegistryRequest request) {
    return request instanceof RegistryRequest.Change change
        && !change.isLock()
        && !(change instanceof RegistryRequest.Acquire acquire && acquire.waitMillis() > 0);
  }

  private CompletableFuture<RegistryReply> send(
      RegistryRequest request, ByteString bytes, Duration timeout) {
    Runnable moveOn = departure.get();
    long confirmed = confirmations.get();
    return connection
        .apply(new Operation.Registry(bytes), timeout)
        .thenApply(
            result -> {
              RegistryReply reply = replyOf(result);
              boolean hasFailed =
                  reply instanceof RegistryReply.Renewed(var all)
                      ? all.stream().anyMatch(RegistryCalls::isTemporary)
                          && all.stream().noneMatch(RegistryReply.Done.class::isInstance)
                      : isTemporary(reply);
              if (hasFailed && blamesNode(request) && !isOnlyBusy(request, confirmed)) {
                var unused = tryMove(moveOn);
              }
              return reply;
            });
  }

  /** A healthy node also refuses a late poll, and a change that a later one has overtaken. */
  private static boolean blamesNode(RegistryRequest request) {
    return request instanceof RegistryRequest.Poll poll
        ? poll.isFirst()
        : !(request instanceof RegistryRequest.Change
            || request instanceof RegistryRequest.PollAll);
  }

  /**
   * Whether the node has confirmed a renewal during the request, or many renewals will show what it
   * can do. Another node may still know more names, so a client that has little to move follows its
   * failed reads.
   */
  private boolean isOnlyBusy(RegistryRequest request, long confirmedBefore) {
    boolean isRead =
        request instanceof RegistryRequest.Poll
            || request instanceof RegistryRequest.Group
            || request instanceof RegistryRequest.FindCurrent;
    boolean isRenewal =
        request instanceof RegistryRequest.Renew || request instanceof RegistryRequest.RenewAll;
    return (confirmations.get() != confirmedBefore && (!isRead || closers.size() >= MANY))
        || (!isRenewal && awaitsManyRenewals());
  }

  /** The result looks for another node, unless the client has moved by then. */
  Runnable departure() {
    Runnable move = departure.get();
    return () -> {
      var unused = tryMove(move);
    };
  }

  /** Looks for another node, because this one does not reply. Returns false if it is too soon. */
  boolean moveOn() {
    return tryMove(departure.get());
  }

  /**
   * A move brings all leases and watches to the next node, which then seems slow too. So a client
   * with many of them gives it time.
   */
  private boolean tryMove(Runnable move) {
    if (closers.size() >= MANY) {
      if (!isSettling.compareAndSet(false, true)) {
        return false;
      }
      Duration time = Comparators.min(SETTLING_EACH.multipliedBy(closers.size()), SETTLING_MAX);
      timers.after(time, () -> isSettling.set(false));
    }
    move.run();
    return true;
  }

  /**
   * How many reply times a lease rests after a renewal. Thousands of leases cause the load
   * themselves, so they back off before the queues are long.
   */
  int respiteFactor() {
    return Math.max(3, closers.size() / RegistryRequest.RenewAll.LEASES_MAX);
  }

  boolean awaitsManyRenewals() {
    return renewals.unanswered() >= RegistryRequest.RenewAll.LEASES_MAX / 2;
  }

  private RegistryReply replyOf(Result result) {
    try {
      return switch (result) {
        case Result.Reply reply -> RegistryWire.REPLIES.decode(reply.value());
        case Result.Failure(CallFailure failure, var code) ->
            new Failed(problemOf(failure), RosterClient.problem(result));
        case Result.Leaving() -> WatchPolls.MOVED;
        default -> new Failed(Problem.FORBIDDEN, RosterClient.problem(result));
      };
    } catch (WireException e) {
      return new Failed(Problem.UNKNOWN, String.valueOf(e.getMessage()));
    }
  }

  private Problem problemOf(CallFailure failure) {
    return switch (failure) {
      case CallFailure.TooLarge tooLarge -> Problem.INVALID;
      case CallFailure.Overloaded overloaded -> Problem.FULL;
      case CallFailure.NotSent notSent ->
          isClosed || refusal.get().isPresent() ? Problem.FORBIDDEN : Problem.UNAVAILABLE;
      default -> Problem.UNKNOWN;
    };
  }

  static boolean isTemporary(RegistryReply reply) {
    return reply instanceof Failed failed
        && (failed.problem() == Problem.UNAVAILABLE || failed.problem() == Problem.UNKNOWN);
  }

  /** Repeats {@code attempt} after temporary failures, and throws after others or the timeout. */
  static <R> R retry(Class<R> expected, String action, Supplier<RegistryReply> attempt) {
    var spent = Stopwatch.createStarted();
    RegistryReply reply = attempt.get();
    while (isTemporary(reply) && spent.elapsed().compareTo(TIMEOUT) < 0) {
      Uninterruptibles.sleepUninterruptibly(RETRY);
      reply = attempt.get();
    }
    if (!expected.isInstance(reply)) {
      throw failure(action, reply);
    }
    return expected.cast(reply);
  }

  RegistryReply call(RegistryRequest request) {
    return await(send(request, TIMEOUT));
  }

  static RegistryReply await(CompletableFuture<RegistryReply> reply) {
    return Waits.await(reply, new Failed(Problem.ENDED, "interrupted"));
  }

  static RuntimeException failure(String action, RegistryReply reply) {
    String text =
        "cannot " + action + ": " + (reply instanceof Failed failed ? failed.detail() : reply);
    return switch (reply instanceof Failed failed ? failed.problem() : Problem.UNKNOWN) {
      case INVALID -> new IllegalArgumentException(text);
      case FORBIDDEN -> new Forbidden(text);
      case UNAVAILABLE -> new UnavailableException(text);
      default -> new IllegalStateException(text);
    };
  }

  /** Runs {@code closer} when the client closes, or now if it has. */
  void track(Object resource, Supplier<CompletableFuture<?>> closer) {
    closers.put(resource, closer);
    if (isClosed) {
      var unused = closer.get();
    }
  }

  void forget(Object resource) {
    closers.remove(resource);
  }

  /** Waits briefly for a confirmation. A lease that a node has not ended by then expires. */
  static void awaitClose(CompletableFuture<?> request) {
    Waits.awaitUninterruptibly(request, Duration.ofSeconds(2));
  }

  /** Ends the watches and leases. The result completes when no release is pending. */
  CompletableFuture<?> startClose() {
    isClosed = true;
    return CompletableFuture.allOf(
        List.copyOf(closers.values()).stream()
            .map(Supplier::get)
            .toArray(CompletableFuture<?>[]::new));
  }
}
