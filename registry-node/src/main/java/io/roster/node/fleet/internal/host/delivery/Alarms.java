package io.roster.node.fleet.internal.host.delivery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Starts the idle ids of this node shortly before they have something to do. Each worker then keeps
 * its own time. Confined to the part.
 *
 * <p>One scan finds the timers, oldest first, and another the ids that are due at once, as senders
 * are. {@link DueStarts} starts them as far as the heap allows.
 */
public final class Alarms {

  private static final long SCAN_NANOS = Duration.ofSeconds(1).toNanos();
  static final int PAGE = 1_000;
  static final Due FIRST_TIMER = new Due(Mail.AT_ONCE + 1, "");

  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Duration TIMER_TURN = TURN.plusMillis(Mail.AHEAD_MILLIS);

  /** A running worker whose timer is so late has not noticed that the clock was set. */
  private static final long LATE_MILLIS = 2_000;

  /** What the scans, their readers and their starts need of the node. */
  public record Ports(
      Placement placement,
      LocalShards shards,
      ShardLoop loop,
      StoreLanes lanes,
      ShardLinks links,
      MailTransport mail,
      InstantSource clock,
      Timers timers,
      HeapWatch heap) {}

  private final Ports ports;
  private final Scan senders;
  private final Scan sleepers;
  private long secondNanos;
  private Timers.Scheduled next = () -> false;
  private long nextMillis;
  private long scanNanos;
  private boolean isUrgent = true;

  public Alarms(Ports ports) {
    this.ports = ports;
    senders = new Scan(true);
    sleepers = new Scan(false);
    secondNanos = ports.loop.nowNanos();
  }

  /** The workers that may be passivated to relieve the heap. */
  public Stream<Activation> withoutTurn() {
    return ports.shards.activations().filter(it -> !hasTurn(it));
  }

  /** Whether a large row has just been loaded for its stored work, and needs time to do any. */
  private boolean hasTurn(Activation worker) {
    String name = worker.name().value();
    return senders.starts.hasTurn(name, ports.loop.nowNanos())
        || sleepers.starts.hasTurn(name, ports.loop.nowNanos());
  }

  /** Takes what a reader has found for this node. */
  public void onDue(ShardTraffic.DueIds due) {
    (due.areSenders() ? senders : sleepers).inbox.add(due, ports.clock.millis());
    isUrgent |= !due.ids().isEmpty();
  }

  /** Call it only while workers can store changes. */
  public void tick(WorkerTypes registered) {
    senders.starts.tick(ports.loop.nowNanos());
    sleepers.starts.tick(ports.loop.nowNanos());
    senders.reader.tick(() -> typesWithIds(registered));
    sleepers.reader.tick(() -> typesWithIds(registered));
    if (ports.loop.nowNanos() - secondNanos >= SCAN_NANOS) {
      secondNanos = ports.loop.nowNanos();
      senders.inbox.onSecond(type -> DueReader.isShared(ports.placement, type));
      sleepers.inbox.onSecond(type -> DueReader.isShared(ports.placement, type));
    }
    if ((sleepers.isRunning || !isUrgent) && ports.loop.nowNanos() - scanNanos < SCAN_NANOS) {
      return;
    }
    isUrgent = sleepers.isRunning;
    ports.mail.windows.forgetPromises();
    scanNanos = ports.loop.nowNanos();
    Set<String> types = typesWithIds(registered);
    sleepers.begin(types);
    senders.begin(types);
  }

  private static Set<String> typesWithIds(WorkerTypes registered) {
    return Set.copyOf(
        Sets.filter(registered.runnable(), it -> requireNonNull(registered.get(it)).isPerId()));
  }

  private static boolean isLate(Due row, long until) {
    return row.millis() < until - Mail.AHEAD_MILLIS - LATE_MILLIS;
  }

  /** A scan at the right time does not depend on the interval, also if the clock jumps there. */
  private void expect(long dueMillis) {
    if (dueMillis != nextMillis) {
      nextMillis = dueMillis;
      var _ = next.cancel();
      next = ports.timers.after(untilScan(dueMillis, ports.clock), this::ring);
    }
  }

  static Duration untilScan(long dueMillis, InstantSource clock) {
    return Duration.ofMillis(Math.max(0, dueMillis - Mail.AHEAD_MILLIS - clock.millis()));
  }

  private void ring() {
    ports.loop.execute(
        () -> {
          nextMillis = 0;
          isUrgent = true;
        });
  }

  /** Goes through the due senders or the due timers, page by page. */
  private final class Scan {
    final boolean isForSenders;
    final DueReader reader;
    final DueStarts starts;
    final DueInbox inbox =
        new DueInbox(
            (types, after, until) -> ports.lanes.search(it -> it.due(types, after, until, PAGE)));
    boolean isRunning;

    Scan(boolean isForSenders) {
      this.isForSenders = isForSenders;
      reader = new DueReader(ports, isForSenders);
      starts = new DueStarts(ports, isForSenders ? TURN : TIMER_TURN);
    }

    void begin(Set<String> types) {
      if (!types.isEmpty() && !isRunning) {
        isRunning = true;
        read(inbox.beginPass(types), isForSenders ? Due.START : FIRST_TIMER);
      }
    }

    private void read(Set<String> types, Due after) {
      long until = isForSenders ? Mail.AT_ONCE : ports.clock.millis() + Mail.AHEAD_MILLIS;
      var _ =
          inbox
              .take(types, after, until)
              .thenAccept(page -> onPage(types, page, until))
              .exceptionally(
                  _ -> {
                    isRunning = false;
                    return null;
                  });
    }

    private void onPage(Set<String> types, List<Due> page, long until) {
      List<Due> due = page.stream().filter(row -> row.millis() <= until).toList();
      boolean hasMore = page.size() == PAGE && page.getLast().millis() <= until;
      Runnable rest = hasMore ? () -> read(types, page.getLast()) : () -> isRunning = false;
      if (isForSenders) {
        starts.offer(due, rest);
        return;
      }
      page.stream().filter(row -> row.millis() > until).forEach(row -> expect(row.millis()));
      List<Due> late =
          page.stream().filter(row -> isLate(row, until) && starts.find(row).isPresent()).toList();
      starts.offer(due, () -> starts.start(late, rest));
    }
  }
}
