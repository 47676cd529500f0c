package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps a copy of a voter, such as a cloned machine, from displacing it.
 *
 * <p>A <em>claimant</em> has the name of a voter that is up, a later incarnation, and another
 * address. This node ignores all that it says, and probes the voter. If the voter answers, the
 * claimant is refused. If the voter is declared dead, the claimant is its successor.
 *
 * <p>Incarnations only grow, so a member that has admitted a claimant cannot return to the voter.
 * That decision is therefore final: the others follow its rumor, and the claimant ignores refusals.
 */
final class VoterCopies {

  private final Context context;
  private final Consumer<NodeName> prober;
  private final Consumer<InetSocketAddress> sync;

  /** The latest claimant of each voter that is being probed. */
  private final Map<NodeName, Claimant> waiting = new LinkedHashMap<>();

  private final Map<NodeName, Long> refusedAtNanos = new HashMap<>();
  private Predicate<NodeName> isVoter = name -> false;

  /** Whether another member has this process in its view. */
  private boolean isAdmitted;

  private record Claimant(NodeId id, InetSocketAddress address, long sinceNanos) {}

  VoterCopies(Context context, Consumer<NodeName> prober, Consumer<InetSocketAddress> sync) {
    this.context = context;
    this.prober = prober;
    this.sync = sync;
  }

  void protect(Predicate<NodeName> voters) {
    isVoter = voters;
  }

  /** Returns true if the rest of the protocol must not see this packet. */
  boolean intercepts(InetSocketAddress source, Packet packet) {
    Optional<Member> original = refusalIn(packet);
    if (original.isPresent()) {
      if (!isAdmitted) {
        context.stop(new GossipEffect.Refused(original.get()));
      }
      return true;
    }
    if (intercepts(packet.from(), Optional.of(source))) {
      return true;
    }
    isAdmitted |=
        packet.body() instanceof Packet.Ping(var sequence, Packet.Named(var target))
            && target.equals(context.self.name());
    return false;
  }

  /** Returns true if the sender is a claimant. Not every stream shows the sender's address. */
  boolean intercepts(NodeId sender, Optional<InetSocketAddress> address) {
    Optional<Member> voter =
        voterBefore(sender).filter(it -> !address.equals(Optional.of(it.gossipAddress())));
    if (voter.isPresent() && address.isPresent()) {
      var claimant = new Claimant(sender, address.get(), context.nowNanos);
      if (voter.get().id().equals(context.self)) {
        refuse(claimant, voter.get());
      } else if (!isJustRefused(sender.name())) {
        waiting.merge(sender.name(), claimant, (old, next) -> old.id.equals(sender) ? old : next);
        prober.accept(sender.name());
      }
    }
    return voter.isPresent();
  }

  /** The answer to a probe from before the claim may be the last word of a crashed voter. */
  void answered(Member voter, long probedAtNanos) {
    NodeName name = voter.id().name();
    Claimant claimant = waiting.get(name);
    if (claimant == null || voterBefore(claimant.id).isEmpty()) {
      return;
    }
    if (probedAtNanos < claimant.sinceNanos) {
      prober.accept(name);
    } else {
      waiting.remove(name);
      refuse(claimant, voter);
    }
  }

  /** Meets the claimants whose voter is gone, so that they need not try again. */
  void admitSuccessors() {
    for (var claimants = waiting.values().iterator(); claimants.hasNext(); ) {
      Claimant claimant = claimants.next();
      if (voterBefore(claimant.id).isEmpty()) {
        claimants.remove();
        sync.accept(claimant.address);
      }
    }
  }

  private Optional<Member> voterBefore(NodeId sender) {
    return isVoter.test(sender.name())
        ? context
            .table
            .get(sender.name())
            .filter(it -> it.isUp() && it.id().incarnation() < sender.incarnation())
        : Optional.empty();
  }

  /** A refusal is the voter's entry and the copy's leave. */
  private void refuse(Claimant copy, Member voter) {
    if (!isJustRefused(copy.id.name())) {
      refusedAtNanos.put(copy.id.name(), context.nowNanos);
      var leave = new Rumor.Accused(copy.id, 0, MemberState.LEFT, List.of(context.self.name()));
      context.sendBare(
          copy.address, new Packet.RumorsOnly(), List.of(new Rumor.Told(voter), leave));
      context.emit(new GossipEffect.CopyFound(copy.id, copy.address));
    }
  }

  private Optional<Member> refusalIn(Packet packet) {
    List<Rumor> rumors = packet.rumors();
    return rumors.size() == 2
            && rumors.getFirst() instanceof Rumor.Told(Member voter)
            && voter.id().name().equals(context.self.name())
            && voter.id().incarnation() < context.self.incarnation()
            && rumors.getLast() instanceof Rumor.Accused leave
            && leave.about().equals(context.self)
            && leave.state() == MemberState.LEFT
        ? Optional.of(voter)
        : Optional.empty();
  }

  /** Limits the probes and refusals that a persistent copy causes. */
  private boolean isJustRefused(NodeName name) {
    Long at = refusedAtNanos.get(name);
    return at != null && context.nowNanos - at < context.options.reconnectInterval().toNanos();
  }
}
