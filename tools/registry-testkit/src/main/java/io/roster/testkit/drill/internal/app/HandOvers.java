package io.roster.testkit.drill.internal.app;

import io.roster.core.internal.holder.HolderKind;
import io.roster.node.admin.internal.probe.NodeProbe.Owner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The locks, elections and leased names that one fault has cut off, until they have changed hands.
 * A lease outlasts a short fault, which would then test nothing. Not thread-safe.
 */
final class HandOvers {
  private final List<String> struck;
  private final boolean canGoOn;
  private final Map<String, HolderRun> holders = new TreeMap<>();
  private final Map<String, String> leases = new HashMap<>();

  /**
   * @param canGoOn whether the other nodes grant names. Otherwise nobody takes over, and the fault
   *     only has to last until the holders that can notice it have lost
   */
  HandOvers(AppFault fault, boolean canGoOn, List<HolderRun> runs, AppCensus before) {
    struck = fault.nodes();
    this.canGoOn = canGoOn;
    for (HolderRun run : runs) {
      boolean isStruck = struck.contains(run.jvm.place());
      boolean isCutOff = canGoOn ? isStruck : !isStruck || fault.kind().leavesRunning();
      boolean isBrief = run.kind == HolderKind.LOCK && before.at().minus(run.since).toSeconds() < 1;
      // The lock of a node is free within seconds, and nobody may want a brief one again.
      if (run.kind != HolderKind.PROCESS && !isBrief && run.lostAt == null && isCutOff) {
        run.tokens.keySet().forEach(name -> holders.put(name, run));
      }
    }
    before.views().values().forEach(view -> view.names().forEach(this::addIfLeased));
  }

  private void addIfLeased(String name, Owner owner) {
    if (canGoOn && owner.isLease() && struck.contains(owner.node())) {
      leases.put(name, owner.id());
    }
  }

  /** Also a short run counts, which no census may show. */
  void onRun(String name, HolderRun run) {
    if (canGoOn && run.endedAt == null && run.lostAt == null && !struck.contains(run.jvm.place())) {
      holders.remove(name);
    }
  }

  /** The names that have not changed hands yet. */
  List<String> pending(AppCensus census) {
    holders.values().removeIf(it -> canGoOn ? it.endedAt != null && !it.wasStruck : hasLost(it));
    leases.entrySet().removeIf(it -> !othersList(it.getKey(), it.getValue(), census));
    return Stream.concat(holders.keySet().stream(), leases.keySet().stream()).distinct().toList();
  }

  private static boolean hasLost(HolderRun run) {
    return run.lostAt != null || run.endedAt != null;
  }

  private boolean othersList(String name, String lease, AppCensus census) {
    return census.views().entrySet().stream()
        .filter(it -> !struck.contains(it.getKey()))
        .map(it -> it.getValue().names().get(name))
        .anyMatch(it -> it != null && it.id().equals(lease));
  }
}
