package io.roster.node.internal.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.util.concurrent.MoreExecutors;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Elsewhere;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Adopt;
import io.roster.net.wire.RegistryRequest.Change;
import io.roster.net.wire.RegistryRequest.Locate;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.net.wire.RegistryRequest.Settle;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.Leases;
import io.roster.node.quorum.internal.protocol.NameGate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One lease on its node: a process that exits unless it is renewed. Thread-safe and non-blocking.
 * Its tasks run one at a time on the threads of its callers, so a request switches no thread here.
 */
final class HostedLease {
  static final Failed NO_QUORUM = new Failed(Problem.UNAVAILABLE, NameGate.NO_QUORUM);
  private static final int DEFERRED_MAX = 1024;

  /** For the list of locks. */
  private static final Map<String, String> LOCK_OWNER = Map.of("owner", "lease");

  private enum Phase {
    ACTIVE,
    /** Before a move: changes wait, so that the list of names becomes final. */
    DRAINING,
    /** Another node decides whether it adopts the lease. Renewals wait too. */
    OFFERED,
    /** It has ended or moved. */
    GONE
  }

  final String id;
  final Pid pid;

  /** Completes when the lease ends or moves, with the reply to all later requests. */
  final CompletableFuture<RegistryReply> gone = new CompletableFuture<>();

  private final ProcessSystem system;
  private final Duration ttl;
  private final Executor serial;
  private final LeaseNames names;
  private final Allowance deferred;
  private Phase phase = Phase.ACTIVE;
  private Timers.Scheduled expiry = () -> false;
  private long deadlineNanos;
  private long generation;

  /** Throws {@link IllegalStateException} if the node cannot start a process. */
  HostedLease(
      ProcessSystem system, GlobalNames globalNames, String id, Duration ttl, Allowance forNames) {
    this.system = system;
    this.id = id;
    this.ttl = ttl;
    Executor inOrder = MoreExecutors.newSequentialExecutor(Runnable::run);
    serial = task -> inOrder.execute(() -> system.guarded("lease", task));
    pid = new LeaseProcess().begin(system, StartOptions.DEFAULT).pid();
    names = new LeaseNames(system, globalNames, pid, serial, forNames);
    deferred = new Allowance(system, DEFERRED_MAX, "queued requests of a lease");
  }

  /** Call it before any other method. */
  void start(long remainingNanos) {
    serial.execute(
        () -> {
          deadlineNanos = system.ticker().nowNanos() + remainingNanos;
          expireWhenDue();
        });
    system.whenExited(pid, reason -> serial.execute(() -> exited(reason)));
  }

  CompletableFuture<RegistryReply> submit(OfLease request) {
    return completedFuture(request).thenComposeAsync(this::handle, serial);
  }

  private CompletableFuture<RegistryReply> handle(OfLease request) {
    boolean isOpen =
        phase == Phase.ACTIVE || (phase == Phase.DRAINING && !(request instanceof Change));
    if (!isOpen || !system.isAlive(pid)) {
      return gone.copy();
    }
    return switch (request) {
      case Renew _ -> completedFuture(renew());
      case Revoke _ -> {
        end("its holder closed it");
        yield completedFuture(new Done());
      }
      case Change change -> change(change);
      case Locate _ -> completedFuture(new Done());
      case Adopt offer -> completedFuture(adopt(offer));
      case Settle _ -> names.allChanges().thenApplyAsync(_ -> verify(), serial);
    };
  }

  private RegistryReply renew() {
    if (!Leases.of(system).isHeld()) {
      end(new ExitReason.QuorumLost("default"));
    }
    deadlineNanos = system.ticker().nowNanos() + ttl.toNanos();
    return verify();
  }

  private RegistryReply verify() {
    names.lost().ifPresent(name -> end("it lost " + name));
    return gone.getNow(new Done());
  }

  private CompletableFuture<RegistryReply> change(Change change) {
    if (change.generation() < generation) {
      return completedFuture(new Failed(Problem.UNAVAILABLE, "a later request came first"));
    }
    generation = change.generation();
    ProcessName name = RegistryInput.globalName(change);
    Optional<CompletableFuture<?>> earlier = names.changeOf(name);
    if (earlier.isPresent()) {
      return defer(change, earlier.get());
    }
    if (!(change instanceof Acquire acquire)) {
      return names.release(name);
    }
    boolean isPlainLock = acquire.isLock() && acquire.metadata().isEmpty();
    return names.acquire(name, isPlainLock ? LOCK_OWNER : acquire.metadata());
  }

  private CompletableFuture<RegistryReply> defer(Change change, CompletableFuture<?> earlier) {
    int bytes = RegistryInput.bytes(change);
    Optional<Failed> refusal = deferred.take(bytes);
    if (refusal.isPresent()) {
      return completedFuture(refusal.get());
    }
    return earlier.thenCompose(
        _ -> {
          deferred.giveBack(bytes);
          return submit(change);
        });
  }

  private RegistryReply adopt(Adopt offer) {
    generation = offer.generation();
    if (names.inherit(offer.from(), offer.holdings()).isPresent()) {
      // Not an end of the lease, because a third node may adopt it.
      finish(new Elsewhere(Optional.empty()));
      SignalGateway.of(system).terminate(pid, ExitReason.shutdown());
    }
    return gone.getNow(new Opened(id, pid));
  }

  /**
   * Begins a move, which {@link #movedTo} or {@link #abandon} must end. Empty if it is too late.
   */
  CompletableFuture<Optional<Adopt>> offer() {
    return completedFuture(this)
        .thenComposeAsync(
            _ -> {
              phase = phase == Phase.ACTIVE ? Phase.DRAINING : phase;
              return names.allChanges();
            },
            serial)
        .thenApplyAsync(
            _ -> {
              if (phase != Phase.DRAINING) {
                return Optional.empty();
              }
              phase = Phase.OFFERED;
              return Optional.of(
                  new Adopt(
                      id, pid, ttl.toMillis(), remainingNanos(), generation, names.holdings()));
            },
            serial);
  }

  /** The process stays until {@code transferred}, because only an owner's names can move. */
  void movedTo(Pid target, CompletableFuture<?> transferred) {
    serial.execute(() -> finish(new Elsewhere(Optional.of(target.nodeName().value()))));
    var _ =
        transferred.thenRunAsync(
            () -> SignalGateway.of(system).terminate(pid, new ExitReason.Moved(target)), serial);
  }

  int size() {
    return names.size();
  }

  void abandon() {
    serial.execute(() -> end("its node left, and no other node took it over"));
  }

  private long remainingNanos() {
    return deadlineNanos - system.ticker().nowNanos();
  }

  private void expireWhenDue() {
    if (phase == Phase.OFFERED || phase == Phase.GONE) {
      return;
    }
    long nanos = remainingNanos();
    if (nanos > 0) {
      expiry =
          system.timers().after(Duration.ofNanos(nanos), () -> serial.execute(this::expireWhenDue));
    } else {
      end("it was not renewed in time");
    }
  }

  private void end(String why) {
    end(new ExitReason.Shutdown(why));
  }

  private void end(ExitReason reason) {
    if (phase != Phase.GONE) {
      SignalGateway.of(system).terminate(pid, reason);
      exited(reason);
    }
  }

  private void exited(ExitReason reason) {
    names.forget();
    finish(
        ended(
            switch (reason) {
              case ExitReason.Shutdown(String why) when !why.isEmpty() -> why;
              case ExitReason.NameConflict conflict ->
                  "it lost " + conflict.name() + " in a conflict";
              case ExitReason.QuorumLost _ -> "its node lost the quorum";
              default -> "its process exited with " + reason;
            }));
  }

  private void finish(RegistryReply reply) {
    phase = Phase.GONE;
    expiry.cancel();
    gone.complete(reply);
  }

  static Failed ended(String why) {
    return new Failed(Problem.ENDED, "the lease has ended: " + why);
  }
}
