package io.roster.net.nodes;

import io.roster.core.identity.NodeId;

/**
 * The message that a process gets after {@link Nodes#monitor}.
 *
 * <p>{@code Up} arrives when the link is usable, before any signal over it. {@code Down} arrives
 * after the link's last signal, and before anything from the next link or the node's next
 * incarnation.
 */
public sealed interface NodeEvent {

  /** The link to {@code node} is usable. Arrives before any signal over that link. */
  record Up(NodeId node) implements NodeEvent {}

  /** The link to {@code node} has closed. Arrives after its signals and before the next link's. */
  record Down(NodeId node) implements NodeEvent {}
}
