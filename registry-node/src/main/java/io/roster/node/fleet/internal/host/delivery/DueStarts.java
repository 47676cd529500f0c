package io.roster.node.fleet.internal.host.delivery;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.host.delivery.StartTurns.Need;
import io.roster.node.fleet.internal.host.limit.HeapWatch;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.mail.StoredWork;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the idle ids that one scan finds. It reads the sizes of their rows first, and gives small
 * and large ones their own {@link StartTurns}. Confined to the part.
 */
final class DueStarts implements StartTurns.Workers {
  /** With so many ids in a queue, the scan waits. They take about 2% of the heap. */
  static final int WAITING_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 10_000, 1_000, 100_000);

  /** Two scans with two queues each leave a fifth of the workers' heap to the others. */
  private static final int SHARES = 5;

  private final Alarms.Ports ports;
  private final StartTurns small;
  private final StartTurns large;
  private @Nullable Runnable nextPage;

  DueStarts(Alarms.Ports ports, Duration turn) {
    this.ports = ports;
    LongSupplier share = () -> ports.heap().bytesMax() / SHARES;
    small = new StartTurns(this, ports.mail().loads, share, turn, WAITING_MAX);
    large = new StartTurns(this, ports.mail().loads, share, turn, WAITING_MAX);
  }

  /** Takes the idle ids of this node. {@code done} runs when the next page may follow. */
  void offer(List<Due> page, Runnable done) {
    List<Due> ids =
        page.stream()
            .filter(id -> !small.isWaiting(id.name()) && !large.isWaiting(id.name()))
            .filter(
                id -> ports.placement().belongsHere(addressOf(id).shard()) && find(id).isEmpty())
            .toList();
    if (ids.isEmpty()) {
      done.run();
      return;
    }
    List<WorkerStore.Load> loads =
        ids.stream()
            .map(this::addressOf)
            .map(id -> new WorkerStore.Load(Ownership.unopened(id.shard()), id.worker(), false))
            .toList();
    var _ =
        ports
            .lanes()
            .search(store -> store.sizes(loads))
            .exceptionally(_ -> List.of()) // the next scan finds them again
            .thenAccept(
                sizes -> {
                  nextPage = done;
                  for (int i = 0; i < sizes.size(); i++) {
                    StartTurns turns = sizes.get(i) > WorkerStore.SMALL_BYTES_MAX ? large : small;
                    turns.add(ids.get(i), sizes.get(i), HeapWatch.bytesOf(sizes.get(i)));
                  }
                });
  }

  void tick(long nowNanos) {
    small.tick(nowNanos);
    large.tick(nowNanos);
    Runnable next = nextPage;
    if (next != null && !small.isFull() && !large.isFull()) {
      nextPage = null;
      next.run();
    }
  }

  boolean hasTurn(String name, long nowNanos) {
    return large.hasTurn(name, nowNanos);
  }

  @Override
  public void start(List<Due> ids, Runnable done) {
    ports
        .mail()
        .poke(
            ids.stream()
                .map(this::addressOf)
                .filter(id -> ports.placement().belongsHere(id.shard()))
                .toList(),
            done);
  }

  @Override
  public Optional<Need> running(Due id) {
    return find(id)
        .map(Activation::work)
        .filter(work -> work.isEmpty() || isPending(id, work.get()))
        .map(this::needOf);
  }

  private boolean isPending(Due id, StoredWork work) {
    return id.millis() == Mail.AT_ONCE
        ? work.hasSends()
        : work.hasTimerBy(Math.max(id.millis(), ports.clock().millis()));
  }

  @Override
  public Need idle(Due id) {
    return needOf(
        Optional.ofNullable(ports.mail().idleSenders.getIfPresent(new ProcessName(id.name()))));
  }

  private Need needOf(Optional<StoredWork> work) {
    long soon = ports.clock().millis() + Mail.AHEAD_MILLIS;
    return work.map(
            it ->
                new Need(
                    HeapWatch.bytesOf(it.rowBytes()), it.hasTimerBy(soon) ? 0 : it.receivers()))
        .orElse(Need.UNKNOWN);
  }

  @Override
  public void evict(Due id) {
    find(id).ifPresent(Activation::evict);
  }

  Optional<Activation> find(Due id) {
    Envelopes.Address address = addressOf(id);
    return ports.shards().find(address.shard(), address.worker());
  }

  private Envelopes.Address addressOf(Due id) {
    return ports.mail().addressOfId(new ProcessName(id.name()));
  }
}
