package io.roster.node.names;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.collection.KeyedListeners;
import io.roster.core.machine.Part;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.HybridClock;
import io.roster.net.membership.MemberEvent;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Transport;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.conflict.LockOwners;
import io.roster.node.names.internal.engine.LeasedNames;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.search.OwnerSearch;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.node.names.internal.turns.LineHost;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.names.internal.turns.LineTable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects the {@link NameEngine} to gossip and links, and performs its effects. */
final class NamesPart {

  /** Further frames are dropped. The table detects the gap and requests them again. */
  private static final int QUEUED_FRAMES_MAX = 50_000;

  final Replica replica;
  final Watches watches = new Watches();

  /** Told of each change of a name, also of those that the watches leave out. */
  final KeyedListeners<ProcessName, Runnable> standbys = new KeyedListeners<>();

  final ProcessSystem system;
  final NamesOptions options;
  final Part searchPart;
  final OwnerSearch search;
  final LineHost lines;
  final NameHistory history;
  final RequestRouter requests;
  final NameConflicts conflicts;
  private final NamesContext context;
  private final Part part;
  private final TableEngine table;
  private final NameEngine engine;
  private final PeerMessages peers;
  private final OwnerEvents events;
  private final Set<Runnable> awaitingLinks = ConcurrentHashMap.newKeySet();
  private final LeaseInputs leases;
  private final OwnerExits exits;
  private final AtomicInteger leaseRegistrations = new AtomicInteger();
  private final Semaphore frameSlots = new Semaphore(QUEUED_FRAMES_MAX);
  private volatile Consumer<Claim> onDisplaced = _ -> {};

  NamesPart(NamesContext context, TableEngine table, NameEngine engine, NamesOptions options) {
    this.context = context;
    this.table = table;
    this.engine = engine;
    this.options = options;
    system = context.system;
    part = context.part;
    replica = context.replica;
    events = new OwnerEvents(replica, watches);
    NameBudget.of(system).watch(replica.table);
    lines = new LineHost(context.transport, new LineTable(replica::whereis), part, context.writes);
    context.table.followWaiters(lines.table::hasLine);
    context.table.followLocks(LockOwners.of(system), options.loserGrace());
    history = new NameHistory(system, replica, context.membership);
    peers = new PeerMessages(context);
    leases = new LeaseInputs(part, this::fromLeases);
    exits = new OwnerExits(context, table, engine, history, leases::hurry);
    requests = new RequestRouter(context, engine, peers, exits, options);
    conflicts = new NameConflicts(context, history, options.loserGrace());
    searchPart = Part.start(system, "lookups");
    search =
        new OwnerSearch(
            context.transport.self(),
            new OwnerSearch.Ports(
                replica::claim, engine::find, context.membership, peers::sendIfUp),
            searchPart);
  }

  void start() {
    context.onEffects(this::perform);
    lines.start();
    SickNodes.of(system).onSilent(nodes -> lines.send(new LineInput.Aside(nodes)));
    context.transport.onFrames(
        Feature.NAMES,
        engine.start(
            (from, frame) -> peers.decode(from, frame).ifPresent(it -> receive(from, it))));
    context.transport.onLinks(
        Transport.LinkListener.of(_ -> awaitingLinks.forEach(Runnable::run), _ -> {}));
    context.membership.subscribe(this::memberEvent);
    replica.workers.onEvents(() -> part.execute(() -> replica.workers.takeEvents(this::onWorker)));
    system.whenExited(Part.supervisor(system), _ -> close());
  }

  void close() {
    requests.close();
    searchPart.close();
    search.close();
  }

  /** The owner, unless a link to it would fail at once. */
  Optional<Pid> reachableOwner(ProcessName name) {
    return replica
        .whereis(name)
        .filter(it -> !replica.hasExited(it))
        .filter(it -> it.node().equals(system.node()) || context.transport.isLinked(it.node()));
  }

  /** Runs the task whenever a link comes up. It must not block. */
  NameEvent.Subscription onLinks(Runnable task) {
    awaitingLinks.add(task);
    return () -> awaitingLinks.remove(task);
  }

  long nowNanos() {
    return part.nowNanos();
  }

  private void queue(NamesInput.Common input) {
    part.execute(() -> engine.handle(input));
  }

  private void fromLeases(NamesInput input) {
    if (input instanceof NamesInput.Unreserve(Claim claim, var cause, var detail)) {
      history.ended(claim, cause, detail);
    }
    if (input instanceof NamesInput.Common common) {
      engine.handle(common);
    } else {
      table.tell(input);
    }
  }

  private void flush() {
    table.tell(new NamesInput.Flush());
  }

  private void onWorker(WorkerNames.Event event) {
    if (!replica.isRegistered(event.name())) {
      history.code.changed(event);
      var _ =
          events.changed(
              event.name(), Optional.ofNullable(event.before()), Optional.ofNullable(event.now()));
      var _ = lines.ownerChanged(event.name());
      standbys.forEach(event.name(), Runnable::run);
    }
  }

  private void memberEvent(MemberEvent event) {
    var node = event.member().id();
    if (node.equals(system.node())) {
      return;
    }
    if (event instanceof MemberEvent.Up) {
      queue(new NamesInput.MemberUp(node));
    } else if (event instanceof MemberEvent.Down) {
      // Queued before lookups change, so a caller that finds a name free can register it.
      queue(new NamesInput.MemberDown(node));
      replica.table.hide(node);
      part.execute(() -> replica.table.unhide(node));
      requests.memberDown(node);
    }
  }

  private void receive(NodeId from, NamesMessage message) {
    if (message instanceof NamesMessage.Waiters news) {
      lines.send(new LineInput.Received(from, news));
    } else if (!requests.receive(from, message, this::flush) && frameSlots.tryAcquire()) {
      part.execute(
          () -> {
            frameSlots.release();
            exits.handleAfterExits(new NamesInput.Received(from, message));
            if (message instanceof NamesMessage.Verified reply) {
              search.onVerified(reply);
            }
          });
    }
  }

  private void perform(NamesEffect effect) {
    switch (effect) {
      case NamesEffect.Send(var to, var message) -> peers.send(to, message);
      case NamesEffect.Publish(var name, var before, var now) -> {
        now.ifPresent(claim -> requests.clock.observe(claim.since()));
        now.ifPresent(_ -> search.onClaim(name));
        if (lines.ownerChanged(name)) {
          flush(); // the next in line must not wait for a batch
        }
        standbys.forEach(name, Runnable::run);
        before.ifPresent(claim -> history.changed(claim, now));
        history.code.changed(before, now);
        boolean hasOwner = events.changed(name, before.map(Claim::owner), now.map(Claim::owner));
        if (before.isPresent() && hasOwner) {
          watches.changedClaim(
              before.get(), now.orElseThrow(), it -> requests.isLeased(name, it.owner()));
        }
      }
      case NamesEffect.KeepExit() -> history.keepExit();
      case NamesEffect.Wanted(var name) -> exits.hurry(name);
      case NamesEffect.Displaced(Claim claim) -> onDisplaced.accept(claim);
      case NamesEffect.Ended(var claim, var cause, var detail) ->
          history.ended(claim, cause, detail);
      case NamesEffect.Reply(long id, var result) -> {
        // A lease adds its own frames. Other callers should not overtake their change.
        if (leaseRegistrations.get() == 0) {
          context.writes.flush();
        }
        requests.registrations.complete(id, result);
      }
      case NamesEffect.Unregistered(long id, boolean held) -> {
        if (id != 0) {
          context.writes.flush();
        }
        requests.removals.complete(id, held);
      }
      case NamesEffect.Submit _,
          NamesEffect.Scan _,
          NamesEffect.ToTenure _,
          NamesEffect.EndOwners _ -> {} // an engine performs them
      case NamesEffect.StopLoser(var lost, var winner) -> conflicts.stopLoser(lost, winner);
      case NamesEffect.Resolved(var lost, var winner) ->
          conflicts.record(
              new Conflict(lost.name(), lost, winner, HybridClock.millis(requests.clock.next())));
    }
  }

  final class ForLeases implements LeasedNames {
    @Override
    public Part part() {
      return part;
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
              replica
                  .table
                  .claimOf(name.value(), system.node())
                  .or(() -> replica.table.claim(name.value()));
      leaseRegistrations.incrementAndGet();
      // The lease has asked the budget, because its refusal has a type.
      var _ =
          requests
              .register(name, pid, metadata, mode, _ -> Optional.empty())
              .thenAccept(
                  result -> {
                    leaseRegistrations.decrementAndGet();
                    done.accept(result, holder.get());
                  });
    }

    @Override
    public void send(NamesInput input) {
      part.execute(() -> leases.handle(input));
    }

    @Override
    public void afterEnds(Runnable task) {
      part.execute(() -> leases.afterRemoval(task));
    }

    @Override
    public void sendChanges() {
      part.execute(
          () -> {
            if (context.table.hasUnsent()) {
              flush();
            }
          });
    }

    @Override
    public void onDisplaced(Consumer<Claim> listener) {
      onDisplaced = listener;
    }
  }
}
