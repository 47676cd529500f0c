package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.time.Duration;

/** An effect of {@link Swim}. */
public sealed interface GossipEffect {

  record Send(InetSocketAddress to, Packet packet) implements GossipEffect {}

  /** Ping this node through its own socket, without leaving the host. */
  record Echo(long sequence) implements GossipEffect {}

  /** Open a stream and send the first message. {@code stream} is positive and new. */
  record Open(long stream, InetSocketAddress to, StreamMessage first) implements GossipEffect {}

  /** Write to a stream, and close it if {@code last} is set. */
  record Write(long stream, StreamMessage message, boolean last) implements GossipEffect {}

  record Close(long stream) implements GossipEffect {}

  /** Notify the listeners. */
  record Announce(MemberEvent event) implements GossipEffect {}

  /** This process was paused. */
  record Paused(Duration time) implements GossipEffect {}

  /** Another node declared this one dead shortly after a pause. */
  record DeclaredDead(Duration paused) implements GossipEffect {}

  /** The leave has been sent and the machine has stopped. */
  record Left() implements GossipEffect {}

  /** Another process has taken this node's name, and the machine has stopped. */
  record Superseded(NodeId by) implements GossipEffect {}

  /** This process is a copy of a voter that still answers, and the machine has stopped. */
  record Refused(Member voter) implements GossipEffect {}

  /** This node has refused a copy of a voter. */
  record CopyFound(NodeId copy, InetSocketAddress address) implements GossipEffect {}
}
