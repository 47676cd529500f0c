package io.roster.net.nodes;

import io.roster.core.identity.NodeId;

/** The message that a process gets after {@link Nodes#monitor}. */
public sealed interface NodeEvent {

  /** The link to {@code node} is usable. Arrives before any signal over that link. */
  record Up(NodeId node) implements NodeEvent {}

  /**
   * The link to {@code node} has ended. Arrives after all its signals, and before any of the next
   * link.
   */
  record Down(NodeId node) implements NodeEvent {}
}
