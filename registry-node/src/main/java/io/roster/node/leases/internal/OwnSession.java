package io.roster.node.leases.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.patience.PatientTests;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.internal.PendingRequests;
import io.roster.net.internal.Waits;
import io.roster.net.internal.call.InNodeLink;
import io.roster.net.internal.entry.RegistrySession;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.locks.internal.LockHolders;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the code in a node as a client that may own any name. Thread-safe. */
public final class OwnSession implements InNodeLink, AutoCloseable {
  private static final Duration RELEASE_TIMEOUT =
      PatientTests.releaseTimeout(Duration.ofSeconds(2));
  private static final Duration RENEWAL_GAP_MAX = Duration.ofSeconds(2);
  private static final Result STOPPED =
      new Result.Failure(new CallFailure.NotSent("the node has stopped"));
  private static final Result NO_REPLY =
      new Result.Failure(new CallFailure.Unknown("no reply in time"));

  private final NodeName node;
  private final ZombieWatch zombies;
  private final LockHolders locks;
  private final RegistryService registry;
  private final RegistrySession session;
  private final PendingRequests<NodeName, Result> pending = new PendingRequests<>();
  private volatile Supplier<CompletableFuture<?>> closeUsers =
      () -> CompletableFuture.completedFuture(true);
  private volatile boolean isClosed;
  private volatile long busyUntilNanos;

  public OwnSession(ProcessSystem system, RegistryService registry) {
    node = system.node().name();
    zombies = ProcessRuntime.of(system).zombies;
    locks = LockHolders.of(system);
    this.registry = registry;
    String address = LeaseOrigin.addressOf(system.node());
    session = new ClientRegistrySession(registry, List.of("*"), timers(), address, () -> false);
    busyUntilNanos = ticker().nowNanos();
  }

  @Override
  public String nodeName() {
    return node.value();
  }

  @Override
  public Ticker ticker() {
    return registry.part();
  }

  @Override
  public Timers timers() {
    return registry.part().timers();
  }

  @Override
  public ZombieWatch zombies() {
    return zombies;
  }

  @Override
  public Object caller() {
    return locks.currentOwner();
  }

  @Override
  public CompletableFuture<Result> request(Operation operation, Duration timeout) {
    // Before the check, so that close cannot miss it.
    var call = pending.add(node, NO_REPLY);
    if (isClosed) {
      pending.complete(call.id(), STOPPED);
      return call.result();
    }
    busyUntilNanos = ticker().nowNanos() + RENEWAL_GAP_MAX.toNanos();
    var expiry = timers().after(timeout, () -> pending.abandon(call.id()));
    var _ = call.result().thenRun(expiry::cancel);
    session.serve(
        ((Operation.Registry) operation).request(),
        reply -> pending.complete(call.id(), new Result.Reply("", reply)));
    return call.result();
  }

  @Override
  public void onStop(Supplier<CompletableFuture<?>> close) {
    closeUsers = close;
  }

  /** Whether a lease may be in use, which a test cluster must not expire by a jump of its clock. */
  public boolean mayBeRenewing() {
    return !isClosed && busyUntilNanos - ticker().nowNanos() > 0;
  }

  /** Ends what uses the session, and waits up to two seconds for the releases. */
  public void leave() {
    Waits.awaitUninterruptibly(closeUsers.get(), RELEASE_TIMEOUT);
  }

  /** Ends what uses the session without a release, so the leases expire on the other nodes. */
  @Override
  public void close() {
    isClosed = true;
    var _ = closeUsers.get();
    session.close();
    pending.abandonAll();
  }
}
