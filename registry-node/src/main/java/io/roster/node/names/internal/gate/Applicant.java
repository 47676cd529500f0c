package io.roster.node.names.internal.gate;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A registration on its way through the {@link NameGate}. */
final class Applicant {
  final NamesInput.Register request;

  /** The nodes that have replied to the question with the current {@link #ticket}. */
  final Set<NodeId> replied = new HashSet<>(4);

  /** The nodes that were sent the question since it was last repeated. */
  final Set<NodeId> asked = new HashSet<>(4);

  final Votes votes;

  /** The owners that were reported. */
  final Set<Pid> owners = new LinkedHashSet<>(2);

  /** The nodes that wait for the outcome of this registration, with their tickets. */
  final Map<NodeId, Long> deferred = new LinkedHashMap<>(2);

  /** The highest token of the reservations that were reported. */
  long reserved;

  int pauses;
  Step step = Step.QUEUED;
  long ticket;

  /** When to repeat the question. */
  long retryNanos;

  /** Whether a voter lists a node that is no known holder. It usually forgets that one at once. */
  boolean awaitsStranger;

  /** When a majority had voted on the current ticket. */
  long votedNanos;

  /** Listed nodes that a round has omitted before the current ticket was taken. */
  Set<NodeId> omitted = Set.of();

  /** Whether the votes may suffice with a new ticket. */
  boolean hasStaleVote;

  /** Whether the lease was lost after the admission. */
  boolean isTooLate;

  enum Step {
    /** Behind another local registration of the name. */
    QUEUED,
    ASKING,
    /** The local table does not yet show the owner that was reported. */
    PAUSING,
    /** The table runs the registration. */
    ADMITTED,
    DONE
  }

  Applicant(NamesInput.Register request, int voters) {
    this.request = request;
    votes = new Votes(voters);
  }

  void begin(long nextTicket) {
    step = Step.ASKING;
    ticket = nextTicket;
    replied.clear();
    votes.clear();
    votedNanos = Long.MAX_VALUE;
    hasStaleVote = false;
    owners.clear();
    reserved = 0;
  }

  ProcessName name() {
    return request.name();
  }

  QuorumMessage.Question question() {
    return new QuorumMessage.Question(name(), ticket);
  }

  /** Whether the question of {@code rival} must wait for the outcome of this registration. */
  boolean precedes(NodeId rival, long rivalTicket) {
    return switch (step) {
      case ADMITTED -> true;
      case ASKING ->
          ticket == rivalTicket ? request.pid().node().compareTo(rival) < 0 : ticket < rivalTicket;
      case QUEUED, PAUSING, DONE -> false;
    };
  }

  /** Whether the caller has asked to replace this claim. */
  boolean replaces(Claim holder) {
    return switch (request.mode()) {
      case Mode.Unique _, Mode.Restore _, Mode.Update _ -> false;
      case Mode.Replace() -> true;
      case Mode.Transfer(Pid from) -> holder.owner().equals(from);
      case Mode.Supersede() ->
          holder.transferredTo(request.pid(), holder.id(), request.metadata()).isFencing(holder);
    };
  }

  Registration heldBy(Pid owner) {
    return owner.equals(request.pid())
        ? new Registration.Registered(name(), owner)
        : new Registration.AlreadyRegistered(name(), owner);
  }

  Registration timedOut(Set<NodeId> missing, Optional<String> obstacle) {
    var silent = missing.stream().findFirst();
    String cause =
        switch (step) {
          case ASKING -> silent.map(node -> "node " + node.name()).orElse("the quorum");
          case PAUSING -> "the claim of its owner";
          case QUEUED, ADMITTED, DONE -> "an earlier registration";
        };
    return new Registration.Refused(
        name(), "waited for " + cause + obstacle.map(why -> "; " + why).orElse(""));
  }
}
