package io.roster.testkit.quorum;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The users of the healthy nodes, whose names no other node asks for. A request is late if it has
 * not succeeded after a second.
 */
final class TimedUsers {
  private static final String PREFIX = "healthy/";
  private static final int POLL_MILLIS = 50;
  private static final int LATE_MILLIS = 1_000;

  final List<SimHolder> holders = new ArrayList<>();
  final List<String> late = new ArrayList<>();

  /** The requests that began while {@link #isTiming}. */
  int requests;

  boolean isTiming;

  private final SimCluster cluster;
  private final List<SimQuorumNode> healthy;
  private int names;

  TimedUsers(SimCluster cluster, LeaseChecker checker, List<SimQuorumNode> healthy) {
    this.cluster = cluster;
    this.healthy = healthy;
    var entries = healthy.stream().map(it -> SimCluster.index(it.id)).toList();
    for (int i = 0; i < 2; i++) {
      holders.add(new SimHolder(cluster, checker, "timed" + i, entries));
    }
    holders.getFirst().labels = Map.of("large", "x".repeat(1_000));
    checker.bystanders.addAll(holders);
  }

  void operate() {
    SimQuorumNode node = cluster.any(healthy);
    boolean isHot = cluster.random.nextInt(3) == 0;
    String name = PREFIX + (isHot ? "hot" : Integer.toString(++names));
    switch (cluster.random.nextInt(5)) {
      case 0 -> register(node, name, isHot);
      case 1 -> register(node, Claim.LOCK_PREFIX + name, isHot);
      case 2 -> time("a list", node.id, () -> node.isCertain(PREFIX), () -> {});
      case 3 -> takeTurns(PREFIX + ++names);
      default -> announce(cluster.any(holders), PREFIX + ++names, node);
    }
  }

  private void register(SimQuorumNode node, String name, boolean mayBeTaken) {
    var candidate = node.register(new ProcessName(name), new NamesInput.Mode.Unique());
    time(
        "registering " + name,
        node.id,
        () ->
            candidate.isOwner()
                || (mayBeTaken && candidate.outcome instanceof Registration.AlreadyRegistered),
        () -> {});
  }

  /** All leases wait for one name, and each passes it on at once. */
  private void takeTurns(String name) {
    for (SimHolder holder : holders) {
      holder.acquire(name, 5_000);
      time(
          "waiting for " + name,
          holder,
          () -> holder.names.containsKey(name),
          () -> holder.release(name));
    }
  }

  /** A lease takes a name and releases it. A watch must report both. */
  private void announce(SimHolder holder, String name, SimQuorumNode watcher) {
    Runnable release =
        () -> {
          holder.release(name);
          time(
              "releasing " + name,
              holder,
              () -> !holder.isChanging(name),
              () -> watch(watcher, name, false, () -> {}));
        };
    holder.acquire(name, 0);
    time(
        "acquiring " + name,
        holder,
        () -> holder.names.containsKey(name),
        () -> watch(watcher, name, true, release));
  }

  private void watch(SimQuorumNode node, String name, boolean isShown, Runnable then) {
    time(
        "watching " + name,
        node.id,
        () -> node.isCertain(PREFIX) && node.table.table().claim(name).isPresent() == isShown,
        then);
  }

  private void time(String what, Object who, BooleanSupplier isDone, Runnable then) {
    boolean counts = isTiming;
    requests += counts ? 1 : 0;
    poll(
        LATE_MILLIS,
        isDone,
        then,
        () -> {
          if (counts) {
            late.add("%s by %s at %s".formatted(what, who, cluster.simulation.now()));
            cluster.simulation.note("late: " + late.getLast());
          }
        });
  }

  private void poll(int leftMillis, BooleanSupplier isDone, Runnable then, Runnable onLate) {
    if (isDone.getAsBoolean()) {
      then.run();
    } else if (leftMillis == 0) {
      onLate.run();
    } else {
      cluster.after(POLL_MILLIS, () -> poll(leftMillis - POLL_MILLIS, isDone, then, onLate));
    }
  }
}
