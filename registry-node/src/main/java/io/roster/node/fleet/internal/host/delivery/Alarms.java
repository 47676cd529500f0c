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

  private final ShardLoop loop;
  private final MailTransport mailTransport;
  private final InstantSource clock;
  private final Timers timers;
  private final Placement placement;
  private final DueStarts senders;
  private final DueStarts sleepers;
  private final List<DueReader> readers;
  private final DueInbox senderInbox;
  private final DueInbox timerInbox;
  private long secondNanos;
  private Timers.Scheduled next = () -> false;
  private long nextMillis;
  private long scanNanos;
  private boolean isScanning;
  private boolean isScanningSenders;
  private boolean isUrgent = true;

  public Alarms(
      Placement placement,
      LocalShards shards,
      ShardLoop loop,
      StoreLanes lanes,
      ShardLinks links,
      MailTransport mailTransport,
      InstantSource clock,
      Timers timers,
      HeapWatch heap) {

    this.loop = loop;
    this.mailTransport = mailTransport;
    this.clock = clock;
    this.timers = timers;
    this.placement = placement;
    var ports = new DueReader.Ports(placement, loop, lanes, links, clock, timers);
    readers = List.of(new DueReader(ports, true), new DueReader(ports, false));
    DueInbox.Store stored =
        (types, after, until) -> lanes.search(it -> it.due(types, after, until, PAGE));
    senderInbox = new DueInbox(stored);
    timerInbox = new DueInbox(stored);
    secondNanos = loop.nowNanos();
    senders = new DueStarts(placement, shards, lanes, mailTransport, clock, heap, TURN);
    sleepers = new DueStarts(placement, shards, lanes, mailTransport, clock, heap, TIMER_TURN);
  }

  /** Whether a large row has just been loaded for its stored work, and needs time to do any. */
  public boolean hasTurn(Activation worker) {
    String name = worker.name().value();
    return senders.hasTurn(name, loop.nowNanos()) || sleepers.hasTurn(name, loop.nowNanos());
  }

  /** Takes what a reader has found for this node. */
  public void onDue(ShardTraffic.DueIds due) {
    (due.areSenders() ? senderInbox : timerInbox).add(due, clock.millis());
    isUrgent |= !due.ids().isEmpty();
  }

  /** Call it only while workers can store changes. */
  public void tick(WorkerTypes registered) {
    senders.tick(loop.nowNanos());
    sleepers.tick(loop.nowNanos());
    readers.forEach(reader -> reader.tick(() -> typesWithIds(registered)));
    if (loop.nowNanos() - secondNanos >= SCAN_NANOS) {
      secondNanos = loop.nowNanos();
      senderInbox.onSecond(type -> DueReader.isShared(placement, type));
      timerInbox.onSecond(type -> DueReader.isShared(placement, type));
    }
    if ((isScanning || !isUrgent) && loop.nowNanos() - scanNanos < SCAN_NANOS) {
      return;
    }
    isUrgent = isScanning;
    mailTransport.windows.forgetPromises();
    scanNanos = loop.nowNanos();
    Set<String> types = typesWithIds(registered);
    if (!types.isEmpty() && !isScanning) {
      isScanning = true;
      scan(timerInbox.beginPass(types), FIRST_TIMER);
    }
    if (!types.isEmpty() && !isScanningSenders) {
      isScanningSenders = true;
      scanSenders(senderInbox.beginPass(types), Due.START);
    }
  }

  private static Set<String> typesWithIds(WorkerTypes registered) {
    return Set.copyOf(
        Sets.filter(registered.runnable(), it -> requireNonNull(registered.get(it)).isPerId()));
  }

  private void scanSenders(Set<String> types, Due after) {
    var _ =
        senderInbox
            .take(types, after, Mail.AT_ONCE)
            .thenAccept(page -> onSenders(types, page))
            .exceptionally(
                _ -> {
                  isScanningSenders = false;
                  return null;
                });
  }

  private void onSenders(Set<String> types, List<Due> page) {

    boolean hasMore = page.size() == PAGE && page.getLast().millis() == Mail.AT_ONCE;
    senders.offer(
        page.stream().filter(row -> row.millis() == Mail.AT_ONCE).toList(),
        hasMore ? () -> scanSenders(types, page.getLast()) : () -> isScanningSenders = false);
  }

  private void scan(Set<String> types, Due after) {
    long until = clock.millis() + Mail.AHEAD_MILLIS;
    var _ =
        timerInbox
            .take(types, after, until)
            .thenAccept(page -> onPage(types, page, until))
            .exceptionally(
                _ -> {
                  isScanning = false;
                  return null;
                });
  }

  private void onPage(Set<String> types, List<Due> page, long until) {
    page.stream().filter(row -> row.millis() > until).forEach(row -> expect(row.millis()));
    List<Due> late =
        page.stream().filter(row -> isLate(row, until) && sleepers.find(row).isPresent()).toList();
    boolean hasMore = page.size() == PAGE && page.getLast().millis() <= until;
    Runnable rest = hasMore ? () -> scan(types, page.getLast()) : () -> isScanning = false;
    sleepers.offer(
        page.stream().filter(row -> row.millis() <= until).toList(),
        () -> sleepers.start(late, rest));
  }

  private static boolean isLate(Due row, long until) {
    return row.millis() < until - Mail.AHEAD_MILLIS - LATE_MILLIS;
  }

  /** A scan at the right time does not depend on the interval, also if the clock jumps there. */
  private void expect(long dueMillis) {
    if (dueMillis != nextMillis) {
      nextMillis = dueMillis;
      var _ = next.cancel();
      next = timers.after(untilScan(dueMillis, clock), this::ring);
    }
  }

  static Duration untilScan(long dueMillis, InstantSource clock) {
    return Duration.ofMillis(Math.max(0, dueMillis - Mail.AHEAD_MILLIS - clock.millis()));
  }

  private void ring() {
    loop.execute(
        () -> {
          nextMillis = 0;
          isUrgent = true;
        });
  }
}
