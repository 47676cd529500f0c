package io.roster.node.cli.internal.launch;

import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.NameRow;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.admin.internal.registry.ListedLease;
import io.roster.node.admin.internal.registry.ListedLock;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.ClaimHolder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The registry as one node has it. A lock counts as a name with {@link Claim#LOCK_PREFIX}.
 *
 * @param visible the number of names that it can look up
 * @param owned the names whose processes it runs, each with a text that identifies the process
 * @param leased the names of the leases that it knows, whichever node hosts them
 */
record NodeHoldings(
    int visible,
    Map<String, String> owned,
    Map<String, Leased> leased,
    List<ConflictRow> conflicts) {

  static final NodeHoldings NONE = new NodeHoldings(0, Map.of(), Map.of(), List.of());

  /** {@code isHeldHere} is false after the holder's node has restarted. */
  record Leased(ClaimHolder holder, boolean isHeldHere, Duration timeToLive) {

    /** Nobody can tell whether a program outside the cluster runs, so its lease counts. */
    boolean hasRunningHolder() {
      return isHeldHere || holder.node().isEmpty();
    }
  }

  static NodeHoldings read(String node, AdminClient admin) {
    var owned = new HashMap<String, String>();
    List<NameRow> names = admin.rows("/names", NameRow.class);
    names.stream()
        .filter(it -> it.node().equals(node))
        .forEach(it -> owned.put(it.name(), it.pid()));
    admin.rows("/locks", ListedLock.class).stream()
        .filter(it -> it.node().equals(node))
        .forEach(it -> owned.put(Claim.LOCK_PREFIX + it.lock(), Long.toString(it.token())));
    var leased = new HashMap<String, Leased>();
    for (var row : admin.rows("/leases?limit=" + ListQuery.NO_LIMIT, ListedLease.class)) {
      var holder = new ClaimHolder(row.holder(), row.holderNode(), row.address(), row.key());
      var lease = new Leased(holder, row.heldHere(), Duration.ofMillis(row.ttlMs()));
      Stream.concat(row.names().stream(), row.locks().stream().map(Claim.LOCK_PREFIX::concat))
          .forEach(name -> leased.put(name, lease));
    }
    owned.keySet().removeAll(leased.keySet());
    return new NodeHoldings(
        names.size(), owned, leased, admin.rows("/conflicts", ConflictRow.class));
  }

  /** The nodes are read one after the other, so the first may lack a name that another has. */
  static int visibleOn(List<String> side, Map<String, NodeHoldings> holdings) {
    return side.stream().mapToInt(it -> holdings.getOrDefault(it, NONE).visible).max().orElse(0);
  }

  /** Without the quorum, a node goes on listing the leases that the majority has ended. */
  NodeHoldings withoutLeases() {
    return new NodeHoldings(visible, owned, Map.of(), conflicts);
  }

  /** Whether a lease will expire in this time, because its holder's node is not on this side. */
  boolean awaitsExpiry(List<String> side, Duration limit) {
    return leased.values().stream()
        .filter(it -> it.timeToLive.compareTo(limit) <= 0)
        .map(it -> it.holder.node())
        .anyMatch(node -> !node.isEmpty() && !side.contains(node));
  }
}
