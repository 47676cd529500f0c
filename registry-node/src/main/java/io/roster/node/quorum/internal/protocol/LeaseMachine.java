package io.roster.node.quorum.internal.protocol;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Machine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * The lease protocol of one node. It uses neither gossip nor the name store.
 *
 * <p>The node asks all voters for a lease every {@link LeaseTiming#RENEW}. It holds the quorum for
 * {@link LeaseTiming#HOLD} from the moment when it sent a request that a majority granted. If that
 * time runs out, it ends all its owners before it accepts a new lease.
 */
public final class LeaseMachine implements Machine<LeaseInput, LeaseEffect> {
  private static final long RENEW_NANOS = LeaseTiming.RENEW.toNanos();
  private static final long HOLD_NANOS = LeaseTiming.HOLD.toNanos();
  private static final long GRACE_NANOS = LeaseTiming.GRACE.toNanos();
  private static final long HELLO_NANOS = 2_000_000_000L;

  /** A linked node that sends no Hello for this long has no quorum option. */
  private static final long HELLO_TIMEOUT_NANOS = 5_000_000_000L;

  private final NodeId self;
  private final Set<NodeName> voters;
  private final Voter voter;
  private final Grants grants;

  /** The linked nodes, and from when each counts as disagreeing. */
  private final Map<NodeId, Long> disagreesFromNanos = new LinkedHashMap<>();

  private final List<LeaseEffect> effects = new ArrayList<>();
  private Phase phase = Phase.WAITING;
  private boolean isLeaving;
  private int extensions;

  /** The end of the phase {@code HELD} or {@code ENDING}. */
  private long untilNanos = NEVER;

  private long renewNanos;
  private long helloNanos;
  private SortedSet<NodeName> disagreeing = ImmutableSortedSet.of();
  private LeaseStatus published = LeaseStatus.alone(false);

  private enum Phase {
    WAITING,
    HELD,
    /** The owners have been warned. */
    ENDING
  }

  public LeaseMachine(NodeId self, Set<NodeName> voters, long nowNanos) {
    this.self = self;
    this.voters = voters;
    voter = new Voter(nowNanos);
    grants = new Grants(self, voters);
    renewNanos = nowNanos;
    helloNanos = nowNanos;
  }

  @Override
  public List<LeaseEffect> handle(LeaseInput input, long nowNanos) {
    expire(nowNanos);
    switch (input) {
      case LeaseInput.Start() -> {}
      case LeaseInput.LinkUp(var peer) -> {
        disagreesFromNanos.putIfAbsent(peer, nowNanos + HELLO_TIMEOUT_NANOS);
        effects.add(new LeaseEffect.Send(peer, new QuorumMessage.Hello(voters)));
      }
      case LeaseInput.LinkDown(var peer) -> disagreesFromNanos.remove(peer);
      case LeaseInput.Received(var from, var message) -> receive(from, message, nowNanos);
      case LeaseInput.Extend(int needed) -> extensions = needed;
      case LeaseInput.Leave() -> leave(nowNanos);
    }
    return takeEffects();
  }

  @Override
  public List<LeaseEffect> tick(long nowNanos) {
    expire(nowNanos);
    if (nowNanos >= helloNanos) {
      helloNanos = nowNanos + HELLO_NANOS;
      sendToAll(new QuorumMessage.Hello(voters));
    }
    if (nowNanos >= renewNanos) {
      renewNanos = nowNanos + RENEW_NANOS;
      findDisagreeing(nowNanos);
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

  private void renew(long nowNanos) {
    grants.open(nowNanos);
    var request = new QuorumMessage.Renew(nowNanos, extensions);
    for (NodeId peer : disagreesFromNanos.keySet()) {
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
      effects.add(new LeaseEffect.Send(to, message));
    }
  }

  private void sendToAll(QuorumMessage message) {
    disagreesFromNanos.keySet().forEach(peer -> effects.add(new LeaseEffect.Send(peer, message)));
  }

  private void receive(NodeId from, QuorumMessage message, long nowNanos) {
    switch (message) {
      case QuorumMessage.Hello(var theirs) ->
          disagreesFromNanos.replace(from, theirs.equals(voters) ? NEVER : nowNanos);
      case QuorumMessage.Renew(long round, int wanted) ->
          voter
              .grant(from, wanted, nowNanos)
              .ifPresent(holders -> send(from, new QuorumMessage.Grant(round, holders), nowNanos));
      case QuorumMessage.Grant grant -> {
        if (grants.add(from.name(), grant, nowNanos) && phase != Phase.ENDING && !isLeaving) {
          hold(grant.round() + HOLD_NANOS);
        }
      }
      case QuorumMessage.Leave() -> {
        voter.forget(from);
        grants.forget(from);
        tellGateOfHolders();
      }
      case QuorumMessage.Ask(var questions) -> {
        grants.askedBy(from, nowNanos);
        tellGateOfHolders();
        toGate(new GateInput.Asked(from, questions));
      }
      case QuorumMessage.Tell(var ownerships) -> toGate(new GateInput.Told(from, ownerships));
    }
  }

  private void hold(long nextUntilNanos) {
    if (phase == Phase.HELD && nextUntilNanos == untilNanos) {
      tellGateOfHolders();
    } else {
      phase = Phase.HELD;
      untilNanos = nextUntilNanos;
      toGate(new GateInput.Held(untilNanos, grants.otherHolders()));
    }
  }

  private void tellGateOfHolders() {
    if (phase == Phase.HELD && !grants.otherHolders().equals(published.otherHolders())) {
      toGate(new GateInput.Held(untilNanos, grants.otherHolders()));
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
      toGate(new GateInput.Lost());
      publish();
      effects.add(new LeaseEffect.WarnOwners());
    }
    if (phase == Phase.ENDING && nowNanos >= untilNanos) {
      phase = Phase.WAITING;
      untilNanos = NEVER;
      effects.add(new LeaseEffect.KillOwners());
      toGate(new GateInput.Ended());
      if (isLeaving) {
        announceLeave();
      }
    }
  }

  private void announceLeave() {
    sendToAll(new QuorumMessage.Leave());
    voter.forget(self);
    effects.add(new LeaseEffect.Left());
  }

  private void findDisagreeing(long nowNanos) {
    var names = new ArrayList<NodeName>();
    disagreesFromNanos.forEach(
        (peer, fromNanos) -> {
          if (fromNanos <= nowNanos) {
            names.add(peer.name());
          }
        });
    disagreeing = ImmutableSortedSet.copyOf(names);
  }

  private void toGate(GateInput input) {
    effects.add(new LeaseEffect.ToGate(input));
  }

  private void publish() {
    var status =
        new LeaseStatus(
            phase == Phase.HELD, grants.reachableVoters(), grants.otherHolders(), disagreeing);
    if (!status.equals(published)) {
      published = status;
      effects.add(new LeaseEffect.Publish(status));
    }
  }

  private List<LeaseEffect> takeEffects() {
    publish();
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }
}
