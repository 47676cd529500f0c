package io.roster.net.membership;

import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The cluster members as this node sees them. The only authority on which are up. Thread-safe. */
public interface Membership {

  /** This node. */
  Member self();

  /** All known members in any state, including this node, sorted by name. */
  List<Member> members();

  /** The latest known incarnation of {@code name}. */
  Optional<Member> member(NodeName name);

  /**
   * Whether another member has replied since this process last paused for a second or more. Until
   * then the view may be stale: others may have declared this node dead. True if no other member is
   * up.
   */
  default boolean isInContact() {
    return true;
  }

  /**
   * Passes {@code listener} an {@link MemberEvent.Up} for each member that is up, including this
   * node, and then every change in order.
   *
   * <p>Each listener has its own thread. While 100,000 events wait for it, only the latest further
   * event of each kind is kept for each member. There is no order between listeners. {@link
   * #members} is at least as recent as the event, and may be more recent. Names, links and workers
   * may react to a change before or after the listener. Closing the node drops queued events and
   * interrupts the listener.
   */
  void subscribe(Listener listener);

  /**
   * Changes and publishes this node's metadata.
   *
   * @param change a pure function; it may be called more than once
   * @throws IllegalArgumentException if the result is invalid or exceeds 512 bytes
   */
  void updateMetadata(UnaryOperator<NodeMetadata> change);

  /** Receives membership changes one at a time. */
  @FunctionalInterface
  interface Listener {

    void on(MemberEvent event);
  }
}
