package io.roster.node.admin.picture;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.node.admin.picture.NodeStatus.State;
import io.roster.node.config.internal.IpAddresses;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Distinguishes a crash from a split, which gossip treats alike. A host whose node has exited
 * refuses a connection. Any other result means that the node may still run. Thread-safe.
 */
final class DeathProbes {

  private static final int TIMEOUT_MILLIS = 500;
  private static final long REPEAT_MILLIS = 10_000;

  private record Result(State state, long atMillis) {}

  private final Map<NodeId, Result> results = new ConcurrentHashMap<>();
  private final Runnable onResult;

  DeathProbes(Runnable onResult) {
    this.onResult = onResult;
  }

  /** The state of a member that gossip has declared dead; {@code SUSPECT} until a probe ends. */
  State stateOf(Member dead, long nowMillis) {
    var last = results.get(dead.id());
    var state = last == null ? State.SUSPECT : last.state;
    if (last == null || (state != State.DEAD && nowMillis - last.atMillis > REPEAT_MILLIS)) {
      var running = new Result(state, nowMillis);
      results.put(dead.id(), running);
      Thread.startVirtualThread(
          () -> {
            results.replace(dead.id(), running, new Result(probe(dead), nowMillis));
            onResult.run();
          });
    }
    return state;
  }

  /** Forgets all other members. */
  void retain(Set<NodeId> dead) {
    results.keySet().retainAll(dead);
  }

  private static State probe(Member dead) {
    return IpAddresses.refuses(dead.gossipAddress(), TIMEOUT_MILLIS) ? State.DEAD : State.CUT_OFF;
  }
}
