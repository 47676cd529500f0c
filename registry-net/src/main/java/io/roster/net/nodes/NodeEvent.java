package io.roster.net.nodes;

import io.roster.core.identity.NodeId;

/** The message that a process gets after {@link Nodes#monitor}. */
public sealed interface NodeEvent {

  /** The link to {@code node} is usable. Arrives before any signal over that link. */
  record Up(NodeId node) implements NodeEvent {}

  /** The link to {@code node} has closed. Arrives after its signals and before the next link's. */
  record Down(NodeId node) implements NodeEvent {}
}
