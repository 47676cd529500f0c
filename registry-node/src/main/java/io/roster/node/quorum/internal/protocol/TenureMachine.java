package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.SharedTicks;
import io.roster.core.machine.Machine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * The quorum protocol of one node. It uses neither gossip nor the name store.
 *
 * <p>The node asks all voters for a lease every {@link TenureTiming#RENEW}. It holds the quorum for
 * {@link TenureTiming#HOLD} from the moment when it sent a request that a majority granted. If that
 * time runs out, it ends all its owners before it accepts a new lease.
 */
public final class TenureMachine implements Machine<TenureInput, TenureEffect> {
  private static final long RENEW_NANOS = TenureTiming.RENEW.toNanos();
  private static final long HOLD_NANOS = TenureTiming.HOLD.toNanos();
  private static final long GRACE_NANOS = TenureTiming.GRACE.toNanos();
  private static final long HELLO_NANOS = 2_000_000_000L;

  /**
   * The voters of a new cluster end their silence a moment apart, so the first one gets no reply.
   * It polls more often for up to a second.
   */
  private static final long HURRY_NANOS = 1_000_000_000L;

  private static final long HURRIED_RENEW_NANOS = RENEW_NANOS / 10;

  /**
   * A node that sends so many digests of its names, about one a second, but no Hello, has no quorum
   * option. A timeout would also blame a node whose link is stuck.
   */
  private static final int DIGESTS_WITHOUT_HELLO = 7;

  private final NodeId self;
  private final Set<NodeName> wish;
  private final Voter voter;
  private final Grants grants;

  /** The linked nodes, and after how many more digests each counts as disagreeing. */
  private final Map<NodeId, Long> linked = new LinkedHashMap<>();

  private final List<TenureEffect> effects = new ArrayList<>();
  private SortedSet<NodeName> voters;
  private Phase phase = Phase.WAITING;
  private boolean isLeaving;
  private int extensions;

  /** The end of the phase {@code HELD} or {@code ENDING}. */
  private long untilNanos = NEVER;

  private long renewNanos;
  private long hurryUntilNanos = Long.MIN_VALUE;
  private long helloNanos;
  private SortedSet<NodeName> disagreeing = ImmutableSortedSet.of();
  private TenureStatus published = TenureStatus.alone(false);

  private enum Phase {
    WAITING,
    HELD,
    /** The owners have been warned. */
    ENDING
  }

  /** The wish counts until {@link TenureInput.Voters} arrives. */
  public TenureMachine(NodeId self, Set<NodeName> wish, long nowNanos) {
    this.self = self;
    this.wish = wish;
    voters = ImmutableSortedSet.copyOf(wish);
    voter = new Voter(nowNanos);
    grants = new Grants(self, voters);
    renewNanos = nowNanos;
    helloNanos = nowNanos;
  }

  @Override
  public List<TenureEffect> handle(TenureInput input, long nowNanos) {
    expire(nowNanos);
    switch (input) {
      case TenureInput.Start() -> {}
      case TenureInput.Voters(var names) -> countBy(ImmutableSortedSet.copyOf(names), nowNanos);
      case TenureInput.NewCluster() -> {
        voter.endSilence(nowNanos);
        renewNanos = nowNanos;
        hurryUntilNanos = nowNanos + HURRY_NANOS;
      }
      case TenureInput.LinkUp(var peer) -> {
        linked.putIfAbsent(peer, (long) DIGESTS_WITHOUT_HELLO);
        effects.add(new TenureEffect.Send(peer, new QuorumMessage.Hello(wish)));
      }
      case TenureInput.LinkDown(var peer) -> {
        linked.remove(peer);
      }
      case TenureInput.Received(var from, var message) -> receive(from, message, nowNanos);
      case TenureInput.PlainDigest(var from) ->
          linked.computeIfPresent(from, (_, left) -> left - 1);
      case TenureInput.Extend(int needed) -> extensions = needed;
      case TenureInput.Leave() -> leave(nowNanos);
    }
    return takeEffects();
  }

  @Override
  public List<TenureEffect> tick(long nowNanos) {
    expire(nowNanos);
    if (nowNanos >= helloNanos) {
      helloNanos = nowNanos + HELLO_NANOS;
      sendToAll(new QuorumMessage.Hello(wish));
    }
    if (nowNanos >= renewNanos) {
      boolean hurries = phase == Phase.WAITING && nowNanos < hurryUntilNanos;
      renewNanos = SharedTicks.next(nowNanos, hurries ? HURRIED_RENEW_NANOS : RENEW_NANOS);
      findDisagreeing();
      // A voter that is ready must grant too, because a rolling restart then stops the next one.
      if (!isLeaving && !(voters.contains(self.name()) && voter.isSilent(nowNanos))) {
        renew(nowNanos);
      }
    }
    return takeEffects();
  }

  @Override
  public long wakeNanos() {
    return Math.min(renewNanos, untilNanos);
  }

  Voter voter() {
    return voter;
  }

  private void countBy(SortedSet<NodeName> list, long nowNanos) {
    if (!list.equals(voters)) {
      voters = list;
      grants.countBy(list);
      renewNanos = nowNanos;
    }
  }

  private void renew(long nowNanos) {
    grants.open(nowNanos);
    var request = new QuorumMessage.Renew(nowNanos, extensions, voters);
    for (NodeId peer : linked.keySet()) {
      if (voters.contains(peer.name())) {
        send(peer, request, nowNanos);
      }
    }
    if (voters.contains(self.name())) {
      send(self, request, nowNanos);
    }
  }

  private void send(NodeId to, QuorumMessage message, long nowNanos) {
    if (to.equals(self)) {
      receive(self, message, nowNanos);
    } else {
      effects.add(new TenureEffect.Send(to, message));
    }
  }

  private void sendToAll(QuorumMessage message) {
    linked.keySet().forEach(peer -> effects.add(new TenureEffect.Send(peer, message)));
  }

  private void receive(NodeId from, QuorumMessage message, long nowNanos) {
    switch (message) {
      case QuorumMessage.Hello(var theirs) ->
          linked.replace(from, theirs.equals(wish) ? Long.MAX_VALUE : 0);
      // A voter that knows a newer list stops the polls with an older one.
      case QuorumMessage.Renew request when !request.voters().equals(voters) -> {}
      case QuorumMessage.Renew request ->
          voter.grant(from, request, nowNanos).ifPresent(grant -> send(from, grant, nowNanos));
      case QuorumMessage.Grant grant -> {
        if (grants.add(from, grant, nowNanos) && phase != Phase.ENDING && !isLeaving) {
          hold(grant.round() + HOLD_NANOS);
        }
      }
      case QuorumMessage.Leave() -> {
        voter.forget(from);
        grants.forget(from);
        reportHolders();
      }
    }
  }

  private void hold(long nextUntilNanos) {
    if (phase == Phase.HELD && nextUntilNanos == untilNanos) {
      reportHolders();
    } else {
      phase = Phase.HELD;
      untilNanos = nextUntilNanos;
      effects.add(new TenureEffect.Held(untilNanos, grants.otherHolders()));
    }
  }

  private void reportHolders() {
    if (phase == Phase.HELD && !grants.otherHolders().equals(published.otherHolders())) {
      effects.add(new TenureEffect.Held(untilNanos, grants.otherHolders()));
    }
  }

  private void leave(long nowNanos) {
    isLeaving = true;
    if (phase == Phase.WAITING) {
      announceLeave();
    } else if (phase == Phase.HELD) {
      untilNanos = nowNanos;
      expire(nowNanos);
    }
  }

  /** Precedes every input, so that a late grant cannot bridge a gap in the lease. */
  private void expire(long nowNanos) {
    if (phase == Phase.HELD && nowNanos >= untilNanos) {
      phase = Phase.ENDING;
      untilNanos += GRACE_NANOS;
      effects.add(new TenureEffect.Lost());
      publish();
      effects.add(new TenureEffect.WarnOwners());
    }
    if (phase == Phase.ENDING && nowNanos >= untilNanos) {
      phase = Phase.WAITING;
      untilNanos = NEVER;
      effects.add(new TenureEffect.KillOwners());
      if (isLeaving) {
        announceLeave();
      }
    }
  }

  private void announceLeave() {
    sendToAll(new QuorumMessage.Leave());
    voter.forget(self);
    effects.add(new TenureEffect.Left());
  }

  private void findDisagreeing() {
    var names = new ArrayList<NodeName>();
    linked.forEach(
        (peer, digestsLeft) -> {
          if (digestsLeft <= 0) {
            names.add(peer.name());
          }
        });
    disagreeing = ImmutableSortedSet.copyOf(names);
  }

  private void publish() {
    var status =
        new TenureStatus(
            phase == Phase.HELD,
            voters,
            grants.reachableVoters(),
            grants.otherHolders(),
            disagreeing);
    if (!status.equals(published)) {
      published = status;
      effects.add(new TenureEffect.Publish(status));
    }
  }

  private List<TenureEffect> takeEffects() {
    publish();
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }
}
