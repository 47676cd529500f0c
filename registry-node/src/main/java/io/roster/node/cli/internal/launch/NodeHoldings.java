package io.roster.node.cli.internal.launch;

import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.NameRow;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.admin.internal.registry.ListedLease;
import io.roster.node.admin.internal.registry.ListedLock;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.names.claim.Claim;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The registry as one node has it. A lock counts as a name with {@link Claim#LOCK_PREFIX}.
 *
 * @param visible the number of names that it can look up
 * @param owned the names whose owners it runs, each with a text that identifies the process or
 *     lease
 * @param leased the names of the leases that it knows, also of those that have lost their host
 */
record NodeHoldings(
    int visible, Map<String, String> owned, Set<String> leased, List<ConflictRow> conflicts) {

  static final NodeHoldings NONE = new NodeHoldings(0, Map.of(), Set.of(), List.of());

  static NodeHoldings read(String node, AdminClient admin) {
    var owned = new HashMap<String, String>();
    List<NameRow> names = admin.rows("/names", NameRow.class);
    names.stream()
        .filter(it -> it.node().equals(node))
        .forEach(it -> owned.put(it.name(), it.pid()));
    admin.rows("/locks", ListedLock.class).stream()
        .filter(it -> it.node().equals(node))
        .forEach(it -> owned.put(Claim.LOCK_PREFIX + it.lock(), Long.toString(it.token())));
    var leased = new HashSet<String>();
    for (var lease : admin.rows("/leases?limit=" + ListQuery.NO_LIMIT, ListedLease.class)) {
      Stream.concat(lease.names().stream(), lease.locks().stream().map(Claim.LOCK_PREFIX::concat))
          .forEach(
              name -> {
                leased.add(name);
                owned.replace(name, lease.key());
              });
    }
    return new NodeHoldings(
        names.size(), owned, leased, admin.rows("/conflicts", ConflictRow.class));
  }
}
