package io.roster.node.names;

import static io.roster.net.wire.ClusterFeature.METADATA_UPDATES;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Part;
import io.roster.core.naming.Registration;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.HybridClock;
import io.roster.net.internal.PendingRequests;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ReleasedPeers;
import io.roster.net.wire.WireException;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.common.internal.SharedWrites;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.NamesMessage.RegisterRequest;
import io.roster.node.names.internal.NamesMessage.TransferAnswer;
import io.roster.node.names.internal.NamesMessage.TransferRequest;
import io.roster.node.names.internal.NamesMessage.UnregisterAnswer;
import io.roster.node.names.internal.NamesMessage.UnregisterRequest;
import io.roster.node.names.internal.NamesMessage.UpdateRequest;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.engine.LeasedNames;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.search.OwnerSearch;
import io.roster.node.names.internal.start.StartGate;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.node.names.internal.turns.LineHost;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.names.internal.turns.LineTable;
import io.roster.node.names.wire.NamesCodec;
import io.roster.node.quorum.internal.Tenure;
import io.roster.node.quorum.wire.VoterFrame;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Runs the {@link NameEngine} and connects it to processes, links, gossip and the store. */
final class NamesPart {
  private static final Logger LOG = Loggers.of(NamesPart.class);
  private static final Duration MOVE_DELAY = Duration.ofMillis(500);
  private static final Duration CATCH_UP = Duration.ofSeconds(1);
  private static final Duration FIRST_SNAPSHOT_WAIT = Duration.ofSeconds(3);

  private static final int RELEASES_AT_ONCE_MAX = 10_000;
  private static final int CONFLICTS_MAX = 10_000;
  private static final int LOSSES_LOGGED = 1_000;
  private static final Duration LOSSES_GAP = Duration.ofSeconds(10);

  /** Further frames are dropped. The table detects the gap and requests them again. */
  private static final int QUEUED_FRAMES_MAX = 50_000;

  /** Further batches are left to the next scan, or a busy thread would collect the whole store. */
  private static final int QUEUED_SCANS_MAX = 4;

  final Replica replica;
  final Watches watches = new Watches();
  final ProcessSystem system;
  final NamesOptions options;
  final Part searchPart;
  final OwnerSearch search;
  final LineHost lines;
  final NameHistory history;
  private final Transport transport;
  private final Membership membership;
  private final NameStore store;
  private final NodeId self;
  private final Part part;
  private final SharedWrites writes;
  private final NameTable table;
  private final NameBudget budget;
  private final LockOwners locks;
  private final Tenure tenure;
  private final StartGate gate;
  private final NameEngine engine;

  private final HybridClock clock = HybridClock.system();
  private final ExitHook exitHook = this::processExited;
  private final AtomicInteger leaseRegistrations = new AtomicInteger();
  private final Semaphore scanSlots = new Semaphore(QUEUED_SCANS_MAX);
  private final Semaphore frameSlots = new Semaphore(QUEUED_FRAMES_MAX);
  private final PendingRequests<NodeId, Registration> registrations = new PendingRequests<>();
  private final PendingRequests<NodeId, Boolean> removals = new PendingRequests<>();

  /** Indexed by the losing registration. Guarded by this. */
  private final RecentMap<RegistrationId, Conflict> conflicts =
      new RecentMap<>(
          EndedShare.CONFLICTS.bytes(),
          (_, it) ->
              Math.max(
                  Math.ceilDiv(EndedShare.CONFLICTS.bytes(), CONFLICTS_MAX),
                  EndedShare.bytesOf(it.name(), it.loser().metadata())
                      + EndedShare.bytesOf(it.name(), it.winner().metadata())));

  private volatile Consumer<Claim> onDisplaced = _ -> {};
  private volatile boolean closed;
  private volatile long busyUntilNanos;

  // Confined to the names thread.
  private long losses;
  private final LogLimit lossLog;

  NamesPart(
      ProcessSystem system,
      Transport transport,
      Membership membership,
      NameStore store,
      NamesOptions options) {
    this.system = system;
    this.transport = transport;
    this.membership = membership;
    this.store = store;
    this.options = options;
    self = transport.self();
    part = Part.start(system, "names");
    writes = new SharedWrites(transport, part);
    busyUntilNanos = part.nowNanos();
    lossLog = new LogLimit(part, LOSSES_GAP);
    table = new NameTable(self, options.resolver(), part.nowNanos());
    replica = new Replica(table.table(), WorkerNames.of(system));
    budget = NameBudget.of(system);
    budget.watch(replica.table);
    lines = new LineHost(transport, new LineTable(replica::whereis), part, writes);
    table.followWaiters(lines.table::hasLine);
    history = new NameHistory(system, replica, membership);
    locks = LockOwners.of(system);
    table.followLocks(locks, options.loserGrace());
    tenure = Tenure.of(system);
    gate = StartGate.of(system);
    engine =
        NameEngine.Choice.of(system)
            .create()
            .apply(new NameEngine.Ports(part, replica, this::perform), table);
    searchPart = Part.start(system, "lookups");
    search =
        new OwnerSearch(
            self,
            new OwnerSearch.Ports(replica::claim, this::find, membership, this::sendIfUp),
            searchPart);
  }

  void start() {
    lines.start();
    SickNodes.of(system).onSilent(nodes -> lines.send(new LineInput.Aside(nodes)));
    Consumer<NodeId> linkUp = peer -> queue(new NamesInput.LinkUp(peer));
    transport.onFrames(Feature.NAMES, engine.start(this::receive));
    transport.onLinks(
        Transport.LinkListener.of(linkUp, peer -> queue(new NamesInput.LinkDown(peer))));
    transport.peers().forEach(linkUp);
    membership.subscribe(this::memberEvent);
    replica.workers.onEvents(() -> part.execute(() -> replica.workers.takeEvents(this::onWorker)));
    store.onRepair(affected -> queue(new NamesInput.StoreRepaired(affected)));
    long startNanos = part.nowNanos();
    store.yieldWhile(() -> part.nowNanos() - busyUntilNanos < 0 || expectsSnapshot(startNanos));
    system.whenExited(Part.supervisor(system), _ -> close());
  }

  /** Whether a node that has just started may be about to receive many names. */
  private boolean expectsSnapshot(long startNanos) {
    return part.nowNanos() - startNanos < FIRST_SNAPSHOT_WAIT.toNanos()
        && membership.members().stream()
            .filter(it -> it.isUp() && it.metadata().arbiterReady() && !it.id().equals(self))
            .anyMatch(it -> !replica.table.isComplete(it.id()));
  }

  void close() {
    closed = true;
    part.close();
    searchPart.close();
    search.close();
    registrations.abandonAll();
    removals.abandonAll();
  }

  /** The metadata must come from {@link Claim#checkedMetadata}. */
  CompletableFuture<Registration> register(
      ProcessName name, Pid pid, Map<String, String> metadata, Mode mode) {
    // Not for leases: while the quorum is turned on, a node without it hosts them for the others.
    if (!closed && !tenure.isHeld()) {
      return completedFuture(new Registration.Refused(name, NodeCondition.NO_QUORUM));
    }
    return register(name, pid, metadata, mode, growth -> refusal(name, mode, growth));
  }

  private Optional<String> refusal(ProcessName name, Mode mode, long growth) {
    return switch (mode) {
      case Mode.Unique _, Mode.Replace _ -> budget.refusal(name, growth);
      case Mode.Update _ -> budget.refusalOfUpdate(growth);
      case Mode.Transfer _, Mode.Restore _, Mode.Supersede _ -> Optional.empty();
    };
  }

  private CompletableFuture<Registration> register(
      ProcessName name,
      Pid pid,
      Map<String, String> metadata,
      Mode mode,
      LongFunction<Optional<String>> refusalOfGrowth) {
    if (closed) {
      return completedFuture(
          new Registration.Refused(name, "node " + self.name() + " is stopping"));
    }
    Optional<String> obstacle =
        mode instanceof Mode.Update ? obstacleToUpdate(name) : Optional.empty();
    if (obstacle.isPresent()) {
      return completedFuture(new Registration.Refused(name, obstacle.get()));
    }
    Optional<Pid> worker = replica.workers.whereis(name);
    if (worker.isPresent() && !(mode instanceof Mode.Replace) && !replica.isRegistered(name)) {
      return completedFuture(
          worker.get().equals(pid)
              ? new Registration.Registered(name, pid)
              : new Registration.AlreadyRegistered(name, worker.get()));
    }
    ProcessRuntime.of(system).onEffect();
    if (!pid.node().equals(self)) {
      return registerRemotely(name, pid, metadata, mode);
    }
    if (!system.onExit(pid, exitHook)) {
      return completedFuture(new Registration.NotAlive(name, pid));
    }
    long growth = budget.growth(name, metadata);
    Optional<String> refusal = refusalOfGrowth.apply(growth);
    if (refusal.isPresent()) {
      return completedFuture(new Registration.Refused(name, refusal.get()));
    }
    var call = registrations.add(self, new Registration.Unknown(name, "the node is stopping"));
    budget.countPending(growth);
    var result = call.result().whenComplete((_, _) -> budget.countPending(-growth));
    if (mode instanceof Mode.Transfer(Pid from)) {
      result = result.whenComplete((outcome, _) -> history.transferred(from, outcome));
    }
    long deadline = part.nowNanos() + gate.extend(options.registerTimeout()).toNanos();
    var input =
        new NamesInput.Register(call.id(), name, pid, metadata, mode, clock.next(), deadline);
    part.execute(
        () -> {
          // Checks again, because the table may have handled the exit meanwhile.
          if (system.onExit(pid, exitHook)) {
            engine.handle(input);
          } else {
            registrations.complete(call.id(), new Registration.NotAlive(name, pid));
          }
        });
    return result.copy(); // cancelling it must not skip the count
  }

  private Optional<String> obstacleToUpdate(ProcessName name) {
    if (!replica.isRegistered(name) && replica.workers.whereis(name).isPresent()) {
      return Optional.of("it is the name of a worker");
    }
    return membership.members().stream()
        .filter(it -> it.isUp() && !METADATA_UPDATES.isIn(it.metadata().protocols().newest()))
        .map(it -> it.id().name())
        .filter(
            node -> !node.equals(self.name()) && !METADATA_UPDATES.isIn(transport.protocol(node)))
        .findFirst()
        .map(node -> Mode.Update.UNSUPPORTED + ": node " + node + " has an older release");
  }

  boolean isLeased(ProcessName name, Pid pid) {
    return table.reservation(name).filter(it -> it.owner().equals(pid)).isPresent();
  }

  private CompletableFuture<Registration> registerRemotely(
      ProcessName name, Pid pid, Map<String, String> metadata, Mode mode) {
    var node = pid.node();
    var call =
        registrations.add(node, new Registration.Unknown(name, "no reply from node " + node));
    var _ = part.after(options.registerTimeout(), () -> registrations.abandon(call.id()));
    NamesMessage request =
        switch (mode) {
          case Mode.Transfer(Pid from) -> new TransferRequest(call.id(), name, from, pid);
          case Mode.Update() -> new UpdateRequest(call.id(), name, pid, metadata);
          case Mode.Unique _, Mode.Replace _, Mode.Supersede _, Mode.Restore _ ->
              new RegisterRequest(call.id(), name, pid, metadata, mode instanceof Mode.Replace);
        };
    sendIfUp(node, request)
        .ifPresent(
            error -> registrations.complete(call.id(), new Registration.Refused(name, error)));
    return call.result();
  }

  CompletableFuture<Boolean> unregister(ProcessName name, Pid pid) {
    Objects.requireNonNull(name, "name");

    ProcessRuntime.of(system).onEffect();
    var call = removals.add(pid.node(), false);
    if (pid.node().equals(self)) {
      queue(new NamesInput.Unregister(call.id(), name, pid));
    } else if (sendIfUp(pid.node(), new UnregisterRequest(call.id(), name, pid)).isPresent()) {
      removals.abandon(call.id());
    } else {
      var _ = part.after(options.registerTimeout(), () -> removals.abandon(call.id()));
    }
    return call.result();
  }

  /**
   * A moved process keeps its names briefly, so that other nodes learn of its successor first. Its
   * messages are forwarded meanwhile. A worker does not, because its successor registers them
   * again.
   */
  private void processExited(Pid pid, ExitReason reason) {
    if (reason instanceof ExitReason.Moved && !closed && !ProcessRuntime.of(system).isWorker(pid)) {
      var _ = part.timers().after(MOVE_DELAY, () -> release(pid, reason));
    } else {
      release(pid, locks.reasonBehind(pid, reason));
    }
  }

  private void release(Pid pid, ExitReason reason) {
    replica.table.hide(pid);
    part.execute(
        () -> {
          try {
            history.exited(pid, reason, () -> releaseAll(pid));
          } finally {
            replica.table.unhide(pid);
          }
        });
  }

  /** The effects of releasing a leak in one input would take more heap than its names. */
  private void releaseAll(Pid pid) {
    NameSet names = table.namesOf(pid);
    if (names.size() > RELEASES_AT_ONCE_MAX) {
      names.stream().forEach(name -> engine.handle(new NamesInput.Unregister(0, name, pid)));
    }
    engine.handle(new NamesInput.Exited(pid));
  }

  private void queue(NamesInput input) {
    part.execute(() -> engine.handle(input));
  }

  /** A search reads the table again, which has every name once the engine has caught up. */
  private void find(StoreOperation find, Consumer<StoreAnswer> done) {
    if (engine.isInDefaultMode()) {
      store.submit(find, done);
    } else {
      var unavailable = new StoreAnswer.Unavailable("the voters");
      engine.catchUp(
          CATCH_UP, isCurrent -> done.accept(isCurrent ? new StoreAnswer.Released() : unavailable));
    }
  }

  /** Replies queue behind the change that they report. */
  private void afterChange(Runnable reply) {
    engine.catchUp(options.registerTimeout(), _ -> reply.run());
  }

  private void handleThen(NamesInput input, Runnable next) {
    part.execute(
        () -> {
          try {
            engine.handle(input);
          } finally {
            next.run();
          }
        });
  }

  private void onWorker(WorkerNames.Event event) {
    if (!replica.isRegistered(event.name())) {
      watches.changed(
          event.name(), Optional.ofNullable(event.before()), Optional.ofNullable(event.now()));
      var _ = lines.ownerChanged(event.name());
    }
  }

  private void memberEvent(MemberEvent event) {
    var node = event.member().id();
    if (node.equals(self)) {
      return;
    }
    if (event instanceof MemberEvent.Up) {
      queue(new NamesInput.MemberUp(node));
    } else if (event instanceof MemberEvent.Down) {
      // Queued before lookups change, so a caller that finds a name free can register it.
      queue(new NamesInput.MemberDown(node));
      replica.table.hide(node);
      part.execute(() -> replica.table.unhide(node));
      // On the names thread, because dependent stages must not delay gossip.
      registrations.idsOf(node).forEach(id -> part.execute(() -> registrations.abandon(id)));
      removals.idsOf(node).forEach(id -> part.execute(() -> removals.abandon(id)));
    }
  }

  private void receive(NodeId from, Frame frame) {
    if (VoterFrame.matchesAny(frame.payload())) {
      return; // this node has no voters
    }
    try {
      dispatch(from, NamesCodec.decode(frame.payload()));
    } catch (WireException e) {
      LOG.warn("node {}: {}", from, e.getMessage());
    }
  }

  private void dispatch(NodeId from, NamesMessage message) {
    if (message instanceof NamesMessage.Digest digest) {
      budget.onLimit(from.name(), digest.limitBytes());
    } else if (message instanceof NamesMessage.Budget(long limit)) {
      budget.onLimit(from.name(), limit);
    }
    switch (message) {
      case RegisterRequest(long id, var name, var pid, var metadata, boolean replace) -> {
        Mode mode = replace ? new Mode.Replace() : new Mode.Unique();
        serve(from, pid, () -> register(name, pid, metadata, mode), r -> new TransferAnswer(id, r));
      }
      case UpdateRequest(long id, var name, var pid, var metadata) -> {
        var mode = new Mode.Update();
        serve(from, pid, () -> register(name, pid, metadata, mode), r -> new TransferAnswer(id, r));
      }
      case TransferRequest(long id, var name, var owner, var pid) -> {
        var mode = new Mode.Transfer(owner);
        serve(from, pid, () -> register(name, pid, Map.of(), mode), r -> new TransferAnswer(id, r));
      }
      case UnregisterRequest(long id, var name, var pid) ->
          serve(from, pid, () -> unregister(name, pid), held -> new UnregisterAnswer(id, held));
      case NamesMessage.Waiters news -> lines.send(new LineInput.Received(from, news));
      case TransferAnswer(long id, var result) ->
          afterChange(() -> registrations.complete(id, result));
      case UnregisterAnswer(long id, boolean held) ->
          afterChange(() -> removals.complete(id, held));
      default -> {
        if (frameSlots.tryAcquire()) {
          part.execute(
              () -> {
                frameSlots.release();
                engine.handle(new NamesInput.Received(from, message));
                if (message instanceof NamesMessage.Verified reply) {
                  search.onVerified(reply);
                }
                table.busyUntilNanos().ifPresent(until -> busyUntilNanos = until);
              });
        }
      }
    }
  }

  private <T> void serve(
      NodeId from, Pid pid, Supplier<CompletableFuture<T>> call, Function<T, NamesMessage> reply) {
    if (pid.node().equals(self)) {
      Consumer<T> send =
          result -> {
            Runnable task = () -> sendIfUp(from, reply.apply(result));
            if (closed) {
              task.run();
            } else {
              handleThen(new NamesInput.Flush(), task);
            }
          };
      var _ = call.get().thenAccept(send);
    }
  }

  /** Sends to exactly this incarnation, and returns the error if that fails. */
  private Optional<String> sendIfUp(NodeId to, NamesMessage message) {
    // The link to a dead node stays open for a moment.
    Sent sent =
        search.isGone(to) || !transport.peers().contains(to)
            ? new Sent.NotConnected()
            : transport.send(to.name(), Lane.control(), frame(message));
    return switch (sent) {
      case Sent.Queued _ -> Optional.empty();
      case Sent.NotConnected _ -> Optional.of("no link to node " + to);
      case Sent.Overloaded _ -> Optional.of("the link to node " + to + " is overloaded");
      case Sent.TooLarge _ -> Optional.of("not sent to node " + to + ": " + sent);
    };
  }

  private void sendOfLog(NodeId to, NamesMessage.OfLog message) {
    var bytes =
        message instanceof NamesMessage.Budget(long limit)
                && !VoterFrame.isReadBy(to.name(), transport)
            ? ReleasedPeers.budgetAsDigest(limit)
            : NamesCodec.encode(message);
    var _ = writes.send(to, new Frame(Feature.NAMES, bytes));
  }

  private Frame frame(NamesMessage message) {
    NamesMessage whole =
        message instanceof NamesMessage.Digest it ? it.withLimit(budget.ownLimitBytes()) : message;
    return new Frame(Feature.NAMES, NamesCodec.encode(whole));
  }

  private void perform(NamesEffect effect) {
    switch (effect) {
      case NamesEffect.Send(var peers, NamesMessage.OfLog message) ->
          peers.stream().filter(transport::isLinked).forEach(peer -> sendOfLog(peer, message));
      case NamesEffect.Send(var peers, var message) -> {
        var frame = frame(message);
        for (var peer : peers) {
          var _ = writes.send(peer, frame);
        }
      }
      case NamesEffect.Publish(var name, var before, var now) -> {
        now.ifPresent(claim -> clock.observe(claim.since()));
        now.ifPresent(_ -> search.onClaim(name));
        if (lines.ownerChanged(name)) {
          engine.handle(new NamesInput.Flush()); // the next in line must not wait for a batch
        }
        before.ifPresent(claim -> history.changed(claim, now));
        watches.changed(name, before.map(Claim::owner), now.map(Claim::owner));
        if (before.isPresent() && now.isPresent()) {
          watches.changedMetadata(before.get(), now.get());
        }
      }
      case NamesEffect.Displaced(Claim claim) -> onDisplaced.accept(claim);
      case NamesEffect.Ended(var claim, var cause, var detail) ->
          history.ended(claim, cause, detail);
      case NamesEffect.Submit(long ticket, var operation) ->
          store.submit(operation, answer -> queue(new NamesInput.Stored(ticket, answer)));
      case NamesEffect.Scan() -> store.scan(this::onScanned);
      case NamesEffect.Reply(long id, var result) -> {
        // A lease adds its own frames. Other callers should not overtake their change.
        if (leaseRegistrations.get() == 0) {
          writes.flush();
        }
        registrations.complete(id, result);
      }
      case NamesEffect.Unregistered(long id, boolean held) -> {
        if (id != 0) {
          writes.flush();
        }
        removals.complete(id, held);
      }
      case NamesEffect.ToTenure _, NamesEffect.EndOwners _ ->
          throw new IllegalStateException("invariant: the engine performs " + effect);
      case NamesEffect.StopLoser(var lost, var winner) -> stopLoser(lost, winner);
      case NamesEffect.Resolved(var lost, var winner) ->
          record(new Conflict(lost.name(), lost, winner, HybridClock.millis(clock.next())));
    }
  }

  private void onScanned(List<StoredName.Held> held) {
    if (scanSlots.tryAcquire()) {
      handleThen(new NamesInput.Scanned(held), scanSlots::release);
    }
  }

  private void stopLoser(Claim lost, Claim winner) {
    var pid = lost.owner();
    writes.flush();
    logLoss(lost, winner);
    if (!lost.isFenced()) {
      system.exit(pid, new ExitReason.NameConflict(lost.name(), winner.owner()));
      var _ =
          system.timers().after(options.loserGrace(), () -> system.exit(pid, ExitReason.killed()));
    }
  }

  /** A heal can have a million conflicts. {@link #conflicts} has the latest of them. */
  private void logLoss(Claim lost, Claim winner) {
    if (lossLog.startsSeries("loss")) {
      losses = 0;
    }
    if (++losses <= LOSSES_LOGGED) {
      LOG.info("name {}: {} lost the conflict with {}", lost.name(), lost.owner(), winner.owner());
    } else if (losses % LOSSES_LOGGED == 1) {
      LOG.info("names: more than {} local claims have lost a conflict", losses - 1);
    }
  }

  private synchronized void record(Conflict conflict) {
    if (conflicts.get(conflict.loser().id()) == null) {
      conflicts.put(conflict.loser().id(), conflict);
      history.lost(conflict.loser(), conflict.winner());
    }
  }

  synchronized List<Conflict> conflicts() {
    return List.copyOf(conflicts.view().values());
  }

  final class ForLeases implements LeasedNames {
    @Override
    public Part part() {
      return part;
    }

    @Override
    public NameEngine engine() {
      return engine;
    }

    @Override
    public Replica replica() {
      return replica;
    }

    @Override
    public void register(
        ProcessName name,
        Pid pid,
        Map<String, String> metadata,
        Mode mode,
        BiConsumer<Registration, Optional<Claim>> done) {
      Supplier<Optional<Claim>> holder =
          () ->
              replica.table.claimOf(name.value(), self).or(() -> replica.table.claim(name.value()));
      leaseRegistrations.incrementAndGet();
      // The lease has asked the budget, because its refusal has a type.
      var _ =
          NamesPart.this
              .register(name, pid, metadata, mode, _ -> Optional.empty())
              .thenAccept(
                  result -> {
                    leaseRegistrations.decrementAndGet();
                    done.accept(result, holder.get());
                  });
    }

    @Override
    public void send(NamesInput input) {
      part.execute(
          () -> {
            if (input instanceof NamesInput.Unreserve(Claim claim, var cause, var detail)) {
              history.ended(claim, cause, detail);
            }
            engine.handle(input);
          });
    }

    @Override
    public void sendChanges() {
      part.execute(
          () -> {
            if (table.hasUnsent()) {
              engine.handle(new NamesInput.Flush());
            }
          });
    }

    @Override
    public void afterInputs(Runnable task) {
      part.execute(task);
    }

    @Override
    public void onDisplaced(Consumer<Claim> listener) {
      onDisplaced = listener;
    }
  }
}
