package io.roster.core.identity;

/** A local name on the given node. It is resolved when the message arrives there. */
public record Named(ProcessName name, NodeName node) implements Destination {

  @Override
  public NodeName nodeName() {
    return node;
  }

  @Override
  public String toString() {
    return "{" + name + ", " + node + "}";
  }
}
