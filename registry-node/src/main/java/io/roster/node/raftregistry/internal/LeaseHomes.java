package io.roster.node.raftregistry.internal;

import com.google.common.base.Ascii;
import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.internal.collection.Surrogates;
import io.roster.net.wire.RegistryReply;
import io.roster.node.leases.internal.LeaseEngine;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.protocol.ClientLeaseEffect;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drain;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.MoveLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import io.roster.node.raftregistry.internal.state.RegistryData.NodeTenure;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs the processes that stand for leases on this node, and takes its share of the leases that
 * have lost their home. A home decides nothing, so no request waits for a move.
 */
final class LeaseHomes {

  /** Leaves most of {@link TenureQueue#SENT_MAX} to requests. */
  static final int MOVES_MAX = 256;

  /** A move rewrites each name on all nodes. No further one starts while so many are under way. */
  static final int MOVING_NAMES_MAX = 2_000;

  private static final int LEASES_MAX = 65_536;
  private static final int REASON_CHARS_MAX = 400;

  private final EngineParts parts;
  private final LeaseEngine.Ports ports;

  /** Includes the processes whose command is under way. */
  private final BiMap<LeaseKey, Pid> running = HashBiMap.create();

  private final Set<LeaseKey> moving = new HashSet<>();
  private Iterator<LiveLease> orphans = Collections.emptyIterator();
  private int movingNames;
  private boolean isReviewDue;
  private boolean isLeaving;
  private boolean hasLeft;

  LeaseHomes(EngineParts parts, LeaseEngine.Ports ports) {
    this.parts = parts;
    this.ports = ports;
  }

  void open(ClientLeaseInput.Open request, Consumer<RegistryReply> reply) {
    var key = LeaseKey.of(request.id());
    Optional<RegistryReply.Failed> refusal =
        running.size() >= LEASES_MAX
            ? Optional.of(LeaseReplies.limit(LEASES_MAX, "leases of a node"))
            : ports.resources().refusalOfLease().map(LeaseReplies::noRoom);
    Optional<Pid> pid = refusal.isEmpty() ? start(key) : Optional.empty();
    if (pid.isEmpty()) {
      reply.accept(refusal.orElse(LeaseReplies.noRoom("the node cannot start another process")));
      return;
    }
    var command = new OpenLease(key, request.ttlNanos(), request.origin(), pid.get());
    submit(
        command,
        parts.queue().usualDeadline(),
        decision -> {
          if (decision instanceof Done) {
            stopUnlessHome(key);
            reply.accept(new RegistryReply.Opened(request.id(), pid.get()));
          } else {
            // If it is applied later, nobody has its id, so it expires without any effect.
            stop(key, ExitReason.shutdown());
            reply.accept(
                decision instanceof Unknown(String cause)
                    ? LeaseReplies.unavailable(cause)
                    : RaftLeases.replyOf(decision));
          }
        });
  }

  private void submit(OpenLease command, long deadline, Consumer<RegistryDecision> then) {
    Consumer<RegistryDecision> decided =
        decision -> {
          if (decision instanceof TooEarly(String rule) && !command.isCovered()) {
            repeatWhenCovered(command, rule, deadline, then);
          } else {
            then.accept(decision);
          }
        };
    parts.queue().submit(command, deadline, false, decided);
  }

  /**
   * The log has recorded the length of the lease. Any one copy may survive, so all must have it.
   */
  private void repeatWhenCovered(
      OpenLease command, String rule, long deadline, Consumer<RegistryDecision> then) {
    var lacking =
        parts.log().status().voters().stream()
            .filter(it -> it.graceNanos() < command.ttlNanos())
            .map(LogStatus.Seat::name)
            .toList();
    if (isLeaving || !running.containsKey(command.key())) {
      then.accept(new Refused("the node is leaving, or has lost the quorum"));
    } else if (lacking.isEmpty()) {
      submit(command.covered(), deadline, then);
    } else if (parts.thread().nowNanos() < deadline) {
      parts
          .thread()
          .after(TenureQueue.RETRY, () -> repeatWhenCovered(command, rule, deadline, then));
    } else {
      then.accept(
          new TooEarly(
              "%s, and waits for %s. Start them, or choose a shorter time"
                  .formatted(rule, lacking)));
    }
  }

  private Optional<Pid> start(LeaseKey key) {
    Optional<Pid> pid = ports.resources().startProcess();
    pid.ifPresent(it -> running.put(key, it));
    return pid;
  }

  void stop(LeaseKey key, ExitReason reason) {
    Pid pid = running.remove(key);
    if (pid != null) {
      // Later, so that lookups have the whole change when monitors fire.
      parts.thread().execute(() -> ports.effects().accept(new ClientLeaseEffect.Stop(pid, reason)));
      finishLeave();
    }
  }

  void stopUnlessHome(LeaseKey key) {
    Optional<Pid> home = parts.data().lease(key).map(LiveLease::pid);
    if (!moving.contains(key) && home.filter(it -> it.equals(running.get(key))).isEmpty()) {
      stop(
          key,
          isLeaving && home.isPresent()
              ? new ExitReason.Moved(home.get())
              : new ExitReason.Shutdown("another node has adopted it"));
    }
  }

  void exited(Pid pid, ExitReason reason) {
    LeaseKey key = running.inverse().remove(pid);
    if (key == null) {
      return;
    }
    if (reason instanceof ExitReason.QuorumLost || reason instanceof ExitReason.NodeLeaving) {
      // The stop of a leaving node can follow a lease that has just moved here.
      parts
          .data()
          .lease(key)
          .filter(_ -> !isLeaving && !moving.contains(key))
          .ifPresent(this::move);
    } else {
      String why =
          reason instanceof ExitReason.Shutdown(String text) && !text.isEmpty()
              ? text
              : "its process exited with " + reason;
      String stored = Surrogates.replaceLone(Ascii.truncate(why, REASON_CHARS_MAX, "…"));
      parts
          .queue()
          .insist(new EndLease(key, EndCause.LOST, stored, Optional.of(pid)), () -> true, _ -> {});
    }
    finishLeave();
  }

  void tenureLost() {
    List.copyOf(running.keySet()).forEach(key -> stop(key, new ExitReason.QuorumLost("default")));
  }

  /** Call it after a change of any tenure. */
  void review() {
    List<NodeId> heirs = heirs();
    int share = heirs.indexOf(parts.self());
    orphans =
        parts
            .data()
            .leases()
            .filter(
                it ->
                    share >= 0
                        && Math.floorMod(it.key().low(), heirs.size()) == share
                        && parts.data().needsHome(it))
            .toList()
            .iterator();
    moveMore();
    finishLeave();
  }

  private List<NodeId> heirs() {
    return parts.data().tenures().stream()
        .filter(it -> !it.isLeaving())
        .map(NodeTenure::node)
        .toList();
  }

  private void moveMore() {
    while (orphans.hasNext()
        && moving.size() < MOVES_MAX
        && movingNames < MOVING_NAMES_MAX
        && !isLeaving) {
      if (!parts.queue().isOpen()) {
        reviewLater();
        return;
      }
      parts
          .data()
          .lease(orphans.next().key())
          .filter(it -> parts.data().needsHome(it) && !moving.contains(it.key()))
          .ifPresent(this::move);
    }
  }

  private void move(LiveLease lease) {
    start(lease.key()).ifPresentOrElse(pid -> move(lease, pid), this::reviewLater);
  }

  private void move(LiveLease lease, Pid to) {
    int names = lease.names().size();
    moving.add(lease.key());
    movingNames += names;
    parts
        .queue()
        .insist(
            new MoveLease(lease.key(), lease.pid(), to),
            () -> true,
            _ -> {
              moving.remove(lease.key());
              movingNames -= names;
              stopUnlessHome(lease.key());
              parts
                  .data()
                  .lease(lease.key())
                  .filter(parts.data()::needsHome)
                  .ifPresent(_ -> reviewLater());
              moveMore();
            });
  }

  private void reviewLater() {
    if (!isReviewDue) {
      isReviewDue = true;
      parts
          .thread()
          .after(
              Duration.ofSeconds(1),
              () -> {
                isReviewDue = false;
                review();
              });
    }
  }

  void leave() {
    isLeaving = true;
    parts.queue().insist(new Drain(), () -> true, _ -> {});
    finishLeave();
  }

  /** The leases that find no heir stay in the log, so none is lost. */
  private void finishLeave() {
    if (isLeaving && !hasLeft && (running.isEmpty() || heirs().isEmpty())) {
      hasLeft = true;
      parts.thread().execute(() -> ports.effects().accept(new ClientLeaseEffect.Left(0)));
    }
  }
}
