package io.roster.node.fleet.internal.host.delivery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts the idle ids of this node shortly before they have something to do. Each worker then keeps
 * its own time. Confined to the part.
 *
 * <p>A scan reads one page after the workers of the last one have answered, so overdue timers fire
 * as fast as the store takes their writes, oldest first. A second scan finds the ids that are due
 * at once, and starts them in {@link SenderTurns}.
 */
public final class Alarms implements SenderTurns.Senders<Envelopes.Address> {

  private static final long SCAN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int PAGE = 1_000;
  private static final Due FIRST_TIMER = new Due(Mail.AT_ONCE + 1, "");

  /** Senders that were started for their outboxes take at most a quarter of the heap. */
  private static final int HEAP_DIVISOR = 4;

  /** A running worker whose timer is so late has not noticed that the clock was set. */
  private static final long LATE_MILLIS = 2_000;

  private final ShardNode node;
  private final ShardLoop loop;
  private final StoreLanes lanes;
  private final MailTransport mailTransport;
  private final InstantSource clock;
  private final Timers timers;
  private final SenderTurns<Envelopes.Address> senders;
  private Timers.Scheduled next = () -> false;
  private long nextMillis;
  private long scanNanos;
  private boolean isScanning;
  private boolean isScanningSenders;
  private boolean isUrgent = true;

  public Alarms(
      ShardNode node,
      ShardLoop loop,
      StoreLanes lanes,
      MailTransport mailTransport,
      InstantSource clock,
      Timers timers) {
    this.node = node;
    this.loop = loop;
    this.lanes = lanes;
    this.mailTransport = mailTransport;
    this.clock = clock;
    this.timers = timers;
    senders =
        new SenderTurns<>(this, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR, loop::nowNanos);
  }

  /** Call it only while workers can store changes. */
  public void tick(WorkerTypes registered) {
    senders.tick();
    if ((isScanning || !isUrgent) && loop.nowNanos() - scanNanos < SCAN_NANOS) {
      return;
    }
    isUrgent = isScanning;
    mailTransport.windows.forgetPromises();
    scanNanos = loop.nowNanos();
    Set<String> types =
        Set.copyOf(
            Sets.filter(registered.runnable(), it -> requireNonNull(registered.get(it)).isPerId()));
    if (!types.isEmpty() && !isScanning) {
      isScanning = true;
      scan(types, FIRST_TIMER);
    }
    if (!types.isEmpty() && !isScanningSenders) {
      isScanningSenders = true;
      senders.beginPass();
      scanSenders(types, Due.START);
    }
  }

  private void scanSenders(Set<String> types, Due after) {
    var _ =
        lanes
            .search(store -> store.due(types, after, Mail.AT_ONCE, PAGE))
            .thenAccept(page -> onSenders(types, page))
            .exceptionally(
                _ -> {
                  isScanningSenders = false;
                  return null;
                });
  }

  private void onSenders(Set<String> types, List<Due> page) {
    List<Envelopes.Address> own =
        page.stream()
            .filter(row -> row.millis() == Mail.AT_ONCE)
            .map(row -> mailTransport.addressOfId(new ProcessName(row.name())))
            .filter(id -> node.belongsHere(id.shard()) && find(id).isEmpty())
            .toList();
    boolean hasMore = page.size() == PAGE && page.getLast().millis() == Mail.AT_ONCE;
    senders.start(
        own, hasMore ? () -> scanSenders(types, page.getLast()) : () -> isScanningSenders = false);
  }

  @Override
  public void start(List<Envelopes.Address> ids, Runnable done) {
    mailTransport.poke(ids.stream().filter(id -> node.belongsHere(id.shard())).toList(), done);
  }

  @Override
  public long bytes(Envelopes.Address id) {
    return find(id).flatMap(Activation::rowWithSends).map(HeapWatch::bytesOf).orElse(0L);
  }

  @Override
  public void evict(Envelopes.Address id) {
    find(id).ifPresent(Activation::evict);
  }

  private void scan(Set<String> types, Due after) {
    long until = clock.millis() + Mail.AHEAD_MILLIS;
    var _ =
        lanes
            .search(store -> store.due(types, after, until, PAGE))
            .thenAccept(page -> onPage(types, page, until))
            .exceptionally(
                _ -> {
                  isScanning = false;
                  return null;
                });
  }

  private void onPage(Set<String> types, List<Due> page, long until) {
    var own = new ArrayList<Envelopes.Address>();
    for (Due row : page) {
      Envelopes.Address id = mailTransport.addressOfId(new ProcessName(row.name()));
      if (row.millis() > until) {
        expect(row.millis());
      } else if (node.belongsHere(id.shard()) && (isLate(row, until) || find(id).isEmpty())) {
        own.add(id);
      }
    }
    boolean hasMore = page.size() == PAGE && page.getLast().millis() <= until;
    mailTransport.poke(own, hasMore ? () -> scan(types, page.getLast()) : () -> isScanning = false);
  }

  private static boolean isLate(Due row, long until) {
    return row.millis() < until - Mail.AHEAD_MILLIS - LATE_MILLIS;
  }

  private Optional<Activation> find(Envelopes.Address id) {
    return node.find(id.shard()).flatMap(shard -> shard.find(id.worker()));
  }

  /** A scan at the right time does not depend on the interval, also if the clock jumps there. */
  private void expect(long dueMillis) {
    if (dueMillis != nextMillis) {
      nextMillis = dueMillis;
      var _ = next.cancel();
      long delay = dueMillis - Mail.AHEAD_MILLIS - clock.millis();
      next = timers.after(Duration.ofMillis(Math.max(0, delay)), this::ring);
    }
  }

  private void ring() {
    loop.execute(
        () -> {
          nextMillis = 0;
          isUrgent = true;
        });
  }
}
