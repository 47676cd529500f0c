package io.roster.node.common.internal;

/**
 * The sizes of a protocol's tables, windows and histories. A node uses the {@link #USUAL} ones. The
 * simulator shrinks them, so that a short run crosses them.
 */
@FunctionalInterface
public interface ProtocolLimits {
  ProtocolLimits USUAL = (usual, _) -> usual;

  /**
   * A size from {@code least} to {@code usual}. Equal arguments give the same size on all nodes.
   *
   * @param least the smallest size at which the guarantees hold for a few leases and names
   */
  int of(int usual, int least);
}
