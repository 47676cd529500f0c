package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;

/**
 * The unsaved state of a worker that had replied and then lost its shard.
 *
 * @param id unique for the worker
 * @param sinceMillis when its process started on {@code node}
 * @param baseHash a hash of the last state that it had stored
 */
public record Kept(
    String type,
    ProcessName name,
    String id,
    NodeName node,
    long sinceMillis,
    long baseHash,
    ByteString state) {

  /** A kept state without its {@code bytes}. */
  public record Summary(
      String type, ProcessName name, String id, NodeName node, long sinceMillis, int bytes) {}

  public Summary summary() {
    return new Summary(type, name, id, node, sinceMillis, state.size());
  }
}
