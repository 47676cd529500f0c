package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Agenda;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.machine.Machine;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Audit;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Answer;
import io.roster.node.leases.internal.message.LeaseMessage.Call;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseMessage.Delivered;
import io.roster.node.leases.internal.message.LeaseMessage.Drop;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseMessage.Grant;
import io.roster.node.leases.internal.message.LeaseMessage.Head;
import io.roster.node.leases.internal.message.LeaseMessage.Keep;
import io.roster.node.leases.internal.message.LeaseMessage.KeepAhead;
import io.roster.node.leases.internal.message.LeaseMessage.Mark;
import io.roster.node.leases.internal.message.LeaseMessage.Merged;
import io.roster.node.leases.internal.message.LeaseMessage.Names;
import io.roster.node.leases.internal.message.LeaseMessage.Offer;
import io.roster.node.leases.internal.message.LeaseMessage.Piece;
import io.roster.node.leases.internal.message.LeaseMessage.Promised;
import io.roster.node.leases.internal.message.LeaseMessage.Query;
import io.roster.node.leases.internal.message.LeaseMessage.Seen;
import io.roster.node.leases.internal.message.LeaseMessage.Synced;
import io.roster.node.leases.internal.message.LeaseMessage.Touch;
import io.roster.node.leases.internal.message.LeaseMessage.Want;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.message.ReleasedTexts;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.quorum.internal.protocol.LockTtl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The protocol of clients' leases on one node of a cluster without voters.
 *
 * <ol>
 *   <li>Every node has a record of every lease ({@link LeaseRecords}). The records reserve the
 *       names, so the failure of a node frees none.
 *   <li>One node hosts a lease in each term ({@link HostedLease}). Its process claims the names,
 *       and it replies to a change when other nodes have it ({@link LeaseRounds}).
 *   <li>Any node takes requests ({@link LeaseRouter}), and adopts a lease whose host does not
 *       reply. The higher term deposes the former host ({@link LeaseReplication}).
 * </ol>
 *
 * <p>{@code docs/contributors/internals/leases.md} specifies it. A comment that says "Rule" marks
 * the code of the rule with that name.
 *
 * <p>Messages wait for the next tick, so a burst of requests shares frames and rounds.
 */
public final class ClientLeases implements Machine<ClientLeaseInput, ClientLeaseEffect> {

  private final List<ClientLeaseEffect> effects = new ArrayList<>();
  private final NameRequests table;
  private final Agenda agenda;
  private final LeasePeers peers;
  private final LeaseRecords records;
  private final LeaseRounds rounds;
  private final HostedLeases hosted;
  private final LeaseReplication replication;
  private final LeaseCalls calls;
  private final LeaseRouter router;
  private final LeaseOrphans orphans;
  private final NameWaits waits;
  private final LeaseMoves moves;
  private final LockTtl lockTtl;
  private LeaseSummary.Observer observer = new LeaseSummary.Observer() {};
  private long sessions;

  /** When messages stop waiting for a tick, which can be behind seconds of inputs. */
  private long sendNanos = NEVER;

  private long pulseNanos;

  public ClientLeases(NodeId self, LeaseResources resources, long nowNanos) {
    this(self, resources, nowNanos, ProtocolLimits.USUAL);
  }

  public ClientLeases(NodeId self, LeaseResources resources, long nowNanos, ProtocolLimits limits) {
    agenda = new Agenda(nowNanos);
    pulseNanos = nowNanos;
    peers = new LeasePeers(self, agenda, limits);
    peers.majority = resources.majority();
    records = new LeaseRecords(peers, effects::add);
    rounds = new LeaseRounds(peers, agenda);
    table = new NameRequests(effects::add, rounds, limits);
    hosted = new HostedLeases(peers, agenda, records, rounds, table, resources, effects::add);
    replication = new LeaseReplication(peers, agenda, records, hosted::isRunning);
    calls = new LeaseCalls(peers);
    router = new LeaseRouter(peers, agenda, records, replication, rounds, hosted, calls);
    orphans = new LeaseOrphans(peers, agenda, records);
    waits =
        new NameWaits(
            self,
            agenda::now,
            this::after,
            key -> new WaitRoute(key, peers, records, router),
            resources.lines(),
            effects::add);
    moves = new LeaseMoves(peers, agenda, rounds, hosted, calls, effects::add);
    lockTtl = new LockTtl(agenda, () -> records.allLive().forEach(this::scanLocks), this::storeTtl);
    records.listen(new RecordListener());
  }

  /** Call it before the first input. */
  public void observe(LeaseSummary.Observer only) {
    observer = only;
  }

  /** The live records. Call it after the last input. */
  public Map<FrozenLease, Collection<LeasedName>> frozenRecords() {
    var all = new LinkedHashMap<FrozenLease, Collection<LeasedName>>();
    for (LeaseRecord it : records.allLive()) {
      boolean isChangedHere = it.isChangedApart && it.term().node().equals(peers.self);
      all.put(
          new FrozenLease(
              it.key,
              it.ttlNanos,
              it.origin,
              it.term().process(),
              it.generation,
              it.lost,
              isChangedHere),
          it.names.values());
    }
    return all;
  }

  /** The names and locks of a lease; none if it has ended. */
  public List<ProcessName> namesOf(LeaseKey key) {
    return records.live(key).map(it -> it.names.frozenKeys()).orElse(List.of());
  }

  @Override
  public List<ClientLeaseEffect> handle(ClientLeaseInput input, long nowNanos) {
    advance(nowNanos);
    apply(input);
    if (sendNanos == NEVER) {
      sendNanos = wakeNanos() <= nowNanos ? nowNanos + LeaseTimes.ROUND_REVIEW : NEVER;
    } else if (nowNanos >= sendNanos) {
      send(nowNanos);
    }
    return takeEffects();
  }

  @Override
  public List<ClientLeaseEffect> tick(long nowNanos) {
    advance(nowNanos);
    router.repeat();
    for (LeaseChannel channel : peers.channels()) {
      if (channel.mayUpload()) {
        replication.upload(channel, key -> rounds.uploaded(channel, key));
      }
    }
    send(nowNanos);
    return takeEffects();
  }

  private void send(long nowNanos) {
    sendNanos = NEVER;
    rounds.flush(router.standIn::flush);
    for (LeaseChannel channel : List.copyOf(peers.channels())) {
      if (channel.needsRestart()) {
        startSession(channel);
        calls.abandonAll(channel.peer);
      }
      channel.flush(
          nowNanos, batch -> effects.add(new ClientLeaseEffect.Send(channel.peer, batch)));
    }
  }

  @Override
  public long wakeNanos() {
    long wake = Math.min(router.wakeNanos(), Math.min(agenda.nextNanos(), rounds.wakeNanos()));
    for (LeaseChannel channel : peers.channels()) {
      wake = Math.min(wake, channel.wakeNanos(agenda.now()));
    }
    return hosted.isEmpty() ? wake : Math.min(wake, pulseNanos);
  }

  private Timers.Scheduled after(Duration delay, Runnable task) {
    Agenda.Timer timer = agenda.after(delay.toNanos(), task);
    return () -> {
      timer.cancel();
      return true;
    };
  }

  private void advance(long nowNanos) {
    if (!hosted.isEmpty() && PauseDetector.lateness(pulseNanos, nowNanos) > LeaseTimes.PAUSE) {
      // Rule PAUSED: renewals need no round, so nothing else would reveal an adoption.
      hosted.paused();
      router.paused();
    }
    pulseNanos = nowNanos >= pulseNanos ? nowNanos + LeaseTimes.PULSE : pulseNanos;
    while (agenda.runNext(nowNanos)) {}
  }

  private void apply(ClientLeaseInput input) {
    switch (input) {
      case ClientLeaseInput.Open(long ticket, String id, long ttlNanos, LeaseOrigin origin) ->
          hosted.open(id, ttlNanos, origin, replyTo(ticket));
      case ClientLeaseInput.Evict(long ticket, LeaseKey key) -> router.evict(key, replyTo(ticket));
      case ClientLeaseInput.Request(long ticket, Acquire acquire) when acquire.waitMillis() > 0 ->
          waits.start(ticket, acquire);
      case ClientLeaseInput.Request(long ticket, Audit audit) ->
          router.audit(audit, replyTo(ticket));
      case ClientLeaseInput.Request(long ticket, Renew renew) ->
          router.renew(renew, replyToRenewal(ticket));
      case ClientLeaseInput.Request(long ticket, OfLease request) ->
          router.route(request, replyTo(ticket));
      case ClientLeaseInput.RenewMany(long ticket, List<String> leases) ->
          router.renewMany(leases, replyToRenewal(ticket));
      case ClientLeaseInput.Cancel(long ticket) -> waits.cancel(ticket);
      case ClientLeaseInput.Received(NodeId from, LeaseBatch batch) ->
          peers.channel(from).ifPresent(channel -> receive(channel, batch));
      case ClientLeaseInput.LinkUp(NodeId peer, int protocol) -> {
        startSession(peers.linkUp(peer, protocol));
        orphans.reviewAll();
      }
      case ClientLeaseInput.LinkDown(NodeId peer) -> {
        peers.channel(peer).ifPresent(replication::linkLost);
        peers.linkDown(peer);
        records.linkLost(peer);
        setMerged(peer, false);
        calls.abandonAll(peer);
        orphans.reviewAll();
      }
      case ClientLeaseInput.Member(NodeId peer, boolean isUp) -> {
        peers.member(peer, isUp);
        orphans.reviewAll();
      }
      case ClientLeaseInput.Aside(Set<NodeName> nodes) -> peers.setAside(nodes);
      case ClientLeaseInput.Registered result -> table.completed(result);
      case ClientLeaseInput.Displaced(Claim claim) ->
          hosted
              .find(claim.owner())
              .filter(lease -> lease.names.isClaimed(claim.name()))
              .ifPresent(lease -> lease.lose(claim.name()));
      case ClientLeaseInput.Exited(Pid process, ExitReason reason) ->
          hosted.exited(process, reason);
      case ClientLeaseInput.TtlStored() -> rounds.written();
      case ClientLeaseInput.ShareLocks(Runnable onShared) ->
          replication.shareLocks(rounds, onShared);
      case ClientLeaseInput.Turn(long ticket) -> waits.turn(ticket);
      case ClientLeaseInput.EndWaits() -> waits.leave();
      case ClientLeaseInput.Leave(Set<NodeId> unfit) -> {
        waits.leave();
        lockTtl.leave();
        moves.leave(unfit);
      }
    }
  }

  private Consumer<RegistryReply> replyTo(long ticket) {
    return reply -> effects.add(new ClientLeaseEffect.Reply(ticket, reply));
  }

  /**
   * Rule NAMES_ONLY: this side may not know of a lock that the majority has granted the lease, or
   * that restarted members have forgotten.
   */
  private Consumer<RegistryReply> replyToRenewal(long ticket) {
    return reply ->
        replyTo(ticket)
            .accept(peers.majority.mayMissLocks() ? LeaseReplies.forNamesOnly(reply) : reply);
  }

  private void coverLocks(LeaseRecord record) {
    boolean hasLock = peers.needsMajority(record);
    if (hasLock) {
      record.lockScans = 2; // the first may precede the loss of a silent peer's link
    }
    if (hasLock || record.hadLockBefore) {
      lockTtl.cover(record.ttlNanos);
    }
  }

  /** After a restart, a node that has missed the release brings the lock back. */
  private void scanLocks(LeaseRecord record) {
    if (record.lockScans > 0 && records.isKnownAway(record)) {
      lockTtl.cover(record.ttlNanos);
    } else if (record.lockScans > 0) {
      record.lockScans--;
    }
    coverLocks(record);
  }

  private void storeTtl(long nanos) {
    peers.pendingWrites++;
    effects.add(new ClientLeaseEffect.StoreTtl(nanos));
  }

  private void startSession(LeaseChannel channel) {
    channel.restart(
        ++sessions,
        () -> {
          router.standIn.resume(channel);
          replication.sync(channel);
          channel.add(new Synced());
          if (channel.isSynced) {
            channel.add(new Merged());
          }
          rounds.resume(channel);
        });
  }

  private void setMerged(NodeId peer, boolean isMerged) {
    effects.add(new ClientLeaseEffect.ToNames(new NamesInput.Merged(peer, isMerged)));
  }

  private void receive(LeaseChannel channel, LeaseBatch batch) {
    if (batch.incarnation() != peers.self.incarnation()) {
      return;
    }
    LeaseChannel.Arrival arrival = channel.accept(batch, agenda.now());
    if (arrival == LeaseChannel.Arrival.RESTART) {
      channel.downloads.resume();
      calls.abandonAll(channel.peer);
    }
    if (arrival != LeaseChannel.Arrival.GAP) {
      batch.messages().forEach(message -> receive(channel, message));
      rounds.review();
    }
  }

  private void receive(LeaseChannel channel, LeaseMessage message) {
    NodeId from = channel.peer;
    switch (message) {
      case Names(var names) -> channel.names.addAll(names);
      case Copy copy -> {
        replication.copied(from, copy, channel.names);
        channel.names.clear();
      }
      case Head head -> replication.headed(channel, head);
      case Want want -> channel.uploads.received(want);
      case Piece piece -> channel.downloads.received(piece);
      case Delivered end ->
          channel.downloads.received(
              end, names -> end.copy().ifPresent(copy -> replication.copied(from, copy, names)));
      // These would skip the changes before them. The download has them all.
      case Grant it when channel.downloads.isActive(it.key()) -> {}
      case Drop it when channel.downloads.isActive(it.key()) -> {}
      case Touch it when channel.downloads.isActive(it.key()) -> {}
      case Grant grant -> replication.granted(grant);
      case Drop drop -> replication.dropped(drop);
      case Touch touch -> replication.touched(touch);
      case End end -> replication.ended(from, end);
      case Promised(LeaseKey key, LeaseTerm term) -> replication.promised(from, key, term);
      case Keep keep -> router.standIn.received(from, keep);
      case KeepAhead keep -> router.standIn.received(channel, keep);
      case Query(LeaseKey key) -> replication.queried(from, key);
      case Synced() -> channel.downloads.whenIdle(() -> synced(channel));
      case Merged() -> channel.downloads.whenIdle(() -> merged(channel));
      case Mark(long round) -> rounds.marked(channel, round);
      case Seen(long round) -> rounds.seen(channel, round);
      case Call call -> {
        var key = hosted.keyOf(call.request().lease());
        if (call.term().isEmpty()
            || call.term().equals(hosted.find(key).map(it -> it.writer.term))) {
          router.serve(key, call.request(), call.since(), reply -> calls.answer(from, call, reply));
        } else {
          calls.answer(from, call, LeaseReplies.NOT_HERE);
        }
      }
      case Offer offer ->
          hosted.offered(offer, reply -> peers.send(from, new Answer(offer.id(), reply)));
      case Answer(long id, RegistryReply reply) ->
          calls.answered(id, ReleasedTexts.withCode(reply, channel.protocol));
    }
  }

  private void synced(LeaseChannel channel) {
    channel.isSynced = true;
    channel.add(new Merged());
  }

  private void merged(LeaseChannel channel) {
    channel.isMerged = true;
    records.merged(channel.peer);
    peers.majority.merged(channel.peer);
    setMerged(channel.peer, true);
  }

  private List<ClientLeaseEffect> takeEffects() {
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  private final class RecordListener implements LeaseRecords.Listener {
    @Override
    public void changed(LeaseRecord record) {
      observer.changed(record.summary());
      hosted.changed(record);
      orphans.review(record);
      coverLocks(record);
    }

    @Override
    public void granted(LeaseRecord record) {
      coverLocks(record);
    }

    @Override
    public void ended(End end) {
      observer.ended(end);
      hosted.ended(end);
      waits.ended(end.key());
    }

    @Override
    public void endedElsewhere(LeaseKey key) {
      hosted.find(key).ifPresent(HostedLease::endedElsewhere);
    }

    @Override
    public void released(LeaseKey key, ProcessName name) {
      waits.released(key, name);
    }
  }
}
