package io.roster.testkit.histories;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One line of a history. A request is recorded before it is made, and a result after it was seen.
 * So a call that began after a line has also begun after what the line reports.
 */
public sealed interface Fact {

  /** A node, or a client between two snapshots of its watch. */
  sealed interface Place {}

  record Node(NodeId id) implements Place {
    @Override
    public String toString() {
      return id.toString();
    }
  }

  record Client(int number, int snapshot) implements Place {}

  enum Call {
    REGISTER,
    TAKE_OVER,
    TRANSFER,
    UNREGISTER
  }

  /** A {@code token} of zero is unknown. */
  record Owner(Pid pid, long token) {}

  /** What a running node shows. It {@code works} unless it lacks the quorum. */
  record View(int side, boolean works, Map<String, Owner> names) {}

  /** The network or the members begin to change. That lasts until the next {@link Settled}. */
  record Fault(String what) implements Fact {}

  /** All messages and events are delivered, and all delays of the protocols are over. */
  record Settled(Map<NodeId, View> views, Set<NodeId> paused, boolean hasVoters) implements Fact {}

  /** The node is about to stop. Its later lines do not count. */
  record Stopped(NodeId node) implements Fact {}

  record Met(NodeId node, NodeId peer) implements Fact {}

  /** {@code from} is the former owner of a transfer. */
  record Asked(NodeId node, Call call, String name, Pid pid, @Nullable Pid from) implements Fact {}

  /** The result of the request in the line {@code asked}. */
  record Answered(int asked, Registration result) implements Fact {}

  record Ended(Pid pid) implements Fact {}

  /** A process of the node has received an exit signal or a {@code Down}, other than for a cut. */
  record ExitSeen(NodeId node, Pid pid) implements Fact {}

  /** A lookup or a wait, which began when the history had {@code began} lines. */
  record Looked(Place place, int began, String how, String name, Optional<Owner> owner)
      implements Fact {}

  /** An event, which a listener may get long after the change. */
  record Heard(Place place, String name, Optional<Pid> before, Optional<Pid> now) implements Fact {}

  /** An owner has learned its token. */
  record Told(String name, Owner owner) implements Fact {}
}
