package io.roster.node.fleet.internal.host.delivery;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.ShardTraffic.DueIds;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads the due ids of some types for the whole cluster, and sends each node its own. Otherwise
 * every node would read all of them. The ring chooses a type's reader. It waits for no receiver,
 * and the next pass repeats what was lost. Confined to the part.
 */
final class DueReader {

  /** So few nodes all read for themselves, which lets each read at the pace of its workers. */
  private static final int FEW_NODES = 4;

  /** Types with the same nodes have the same reader. */
  private static final ShardId RING_KEY = new ShardId("due", 0);

  private static final long PASS_NANOS = Duration.ofSeconds(1).toNanos();

  /** A long backlog is read at 50,000 ids a second at most. */
  private static final long NANOS_PER_ID = 20_000;

  private final Alarms.Ports ports;
  private final boolean readsSenders;
  private Timers.Scheduled alarm = () -> false;

  /**
   * The nodes that have missed ids, each with the number of that full pass. They must read for
   * themselves.
   */
  private final Map<NodeId, Long> missed = new HashMap<>();

  private long fullPasses;
  private long fullPassNanos;

  /** How far the last pass has read. Between two full passes, the next one continues there. */
  private long untilMillis;

  private long passNanos;
  private long idsOfPass;
  private Set<String> typesOfPass = Set.of();
  private long announcedNanos;
  private boolean isReading;
  private boolean isUrgent;

  /** Whether the store has answered since the last announcement, or has completed the last pass. */
  private boolean isHealthy;

  DueReader(Alarms.Ports ports, boolean readsSenders) {
    this.ports = ports;
    this.readsSenders = readsSenders;
    announcedNanos = ports.loop().nowNanos();
    fullPassNanos = announcedNanos - PASS_NANOS;
  }

  static boolean isShared(Placement placement, String type) {
    return placement.nodesOf(type).size() > FEW_NODES;
  }

  void tick(Supplier<Set<String>> runnable) {
    long now = ports.loop().nowNanos();
    if (isHealthy && now - announcedNanos >= PASS_NANOS) {
      announcedNanos = now;
      isHealthy = !isReading;
      announce(own(runnable.get()));
    }
    boolean isFull = now - fullPassNanos >= Math.max(PASS_NANOS, idsOfPass * NANOS_PER_ID);
    if (!isReading && (isFull || isUrgent || now - passNanos >= PASS_NANOS)) {
      isUrgent = false;
      passNanos = now;
      Set<String> types = own(runnable.get());
      isFull |= !typesOfPass.containsAll(types); // an inherited type can have overdue ids
      typesOfPass = types;
      if (isFull) {
        fullPassNanos = now;
        fullPasses++;
        idsOfPass = 0;
      }
      isReading = !types.isEmpty();
      if (isReading) {
        Due first = readsSenders ? Due.START : Alarms.FIRST_TIMER;
        read(types, (isFull || untilMillis == 0) ? first : new Due(untilMillis + 1, ""));
      }
    }
  }

  private Set<String> own(Set<String> types) {
    return Set.copyOf(Sets.filter(types, it -> isShared(ports.placement(), it) && isReader(it)));
  }

  private boolean isReader(String type) {
    return ports.placement().place(type, RING_KEY).equals(Optional.of(ports.loop().self()));
  }

  private void announce(Set<String> types) {
    var byNode = new HashMap<NodeId, Set<String>>();
    for (String type : types) {
      ports
          .placement()
          .nodesOf(type)
          .forEach(it -> byNode.computeIfAbsent(it, _ -> new HashSet<>()).add(type));
    }
    byNode.keySet().removeAll(missed.keySet());
    byNode.forEach(
        (to, served) ->
            ports.links().offer(to, new DueIds(served, readsSenders, List.of(), untilMillis)));
  }

  private void read(Set<String> types, Due after) {
    long until = readsSenders ? Mail.AT_ONCE : ports.clock().millis() + Mail.AHEAD_MILLIS;
    var _ =
        ports
            .lanes()
            .search(store -> store.due(types, after, until, Alarms.PAGE))
            .thenAccept(page -> onPage(types, page, until))
            .exceptionally(
                _ -> {
                  isReading = false;
                  isHealthy = false;
                  return null;
                });
  }

  private void onPage(Set<String> types, List<Due> page, long until) {
    isHealthy = true;
    idsOfPass += page.size();
    var byNode = new HashMap<NodeId, List<Due>>();
    for (Due id : page) {
      if (id.millis() <= until) {
        String type = id.name().substring(0, id.name().indexOf('/'));
        ports
            .placement()
            .place(type, ports.placement().shardOf(type, new ProcessName(id.name())))
            .ifPresent(it -> byNode.computeIfAbsent(it, _ -> new ArrayList<>()).add(id));
      } else if (!readsSenders) {
        expect(id.millis());
      }
    }
    byNode.forEach(
        (to, ids) -> {
          if (!ports.links().offer(to, new DueIds(Set.of(), readsSenders, ids, 0))) {
            missed.put(to, fullPasses);
          }
        });
    isReading = page.size() == Alarms.PAGE && page.getLast().millis() <= until;
    if (isReading) {
      read(types, page.getLast());
    } else {
      untilMillis = until;
      missed.values().removeIf(pass -> pass < fullPasses);
    }
  }

  /** Reads in time even if the clock jumps there. */
  private void expect(long dueMillis) {
    var _ = alarm.cancel();
    alarm =
        ports
            .timers()
            .after(
                Alarms.untilScan(dueMillis, ports.clock()),
                () -> ports.loop().execute(() -> isUrgent = true));
  }
}
