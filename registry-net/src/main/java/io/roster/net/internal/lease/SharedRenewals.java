package io.roster.net.internal.lease;

import com.google.common.collect.Lists;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.RenewAll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets the renewals of a client share timers and requests. A renewal may be early for that, but
 * never late. Thread-safe.
 */
public final class SharedRenewals {
  /** Once a request is full. Thousands of leases should not reach a node in one burst. */
  private static final long EARLY_NANOS_MAX = 250_000_000L;

  private final Timers timers;
  private final BiFunction<RegistryRequest, Duration, CompletableFuture<RegistryReply>> node;

  /** By their time. Guarded by itself. */
  private final TreeMap<Long, List<Task>> due = new TreeMap<>();

  private final AtomicInteger unanswered = new AtomicInteger();

  /**
   * {@code onReply} gets what a {@link Renew} would. {@code again} gives a renewal that counts from
   * now.
   */
  public record Renewal(
      String lease, Duration timeout, Consumer<RegistryReply> onReply, Supplier<Renewal> again) {}

  /** Must not block. */
  public interface Task {
    /** What it adds to {@code batch} is sent afterwards. */
    void run(List<Renewal> batch);
  }

  public SharedRenewals(
      Timers timers, BiFunction<RegistryRequest, Duration, CompletableFuture<RegistryReply>> node) {
    this.timers = timers;
    this.node = node;
  }

  /** Runs {@code task} after at most {@code delay}, and at least half of it. */
  public void within(long nowNanos, Duration delay, Task task) {
    long latest = nowNanos + delay.toNanos();
    synchronized (due) {
      var earlier = due.floorEntry(latest);
      if (earlier != null
          && latest - earlier.getKey() <= delay.toNanos() / 2
          && (latest - earlier.getKey() <= EARLY_NANOS_MAX
              || earlier.getValue().size() < RenewAll.LEASES_MAX)) {
        earlier.getValue().add(task);
        return;
      }
      due.put(latest, new ArrayList<>(List.of(task)));
    }
    timers.after(delay, () -> run(latest));
  }

  /** The renewals in the shared requests that have no reply yet. */
  public int unanswered() {
    return unanswered.get();
  }

  private void run(long atNanos) {
    List<Task> tasks;
    synchronized (due) {
      tasks = Objects.requireNonNull(due.remove(atNanos));
    }
    var batch = new ArrayList<Renewal>(tasks.size());
    tasks.forEach(task -> task.run(batch));
    send(batch);
  }

  private void send(List<Renewal> all) {
    for (List<Renewal> part : Lists.partition(all, RenewAll.LEASES_MAX)) {
      Renewal first = part.getFirst();
      if (part.size() == 1) {
        var unused = node.apply(new Renew(first.lease), first.timeout).thenAccept(first.onReply);
      } else {
        Duration timeout =
            part.stream().map(Renewal::timeout).max(Duration::compareTo).orElseThrow();
        var request = new RenewAll(part.stream().map(Renewal::lease).toList());
        unanswered.addAndGet(part.size());
        var unused = node.apply(request, timeout).thenAccept(reply -> onReply(part, reply));
      }
    }
  }

  private void onReply(List<Renewal> sent, RegistryReply reply) {
    unanswered.addAndGet(-sent.size());
    if (reply instanceof Renewed(List<RegistryReply> replies) && replies.size() == sent.size()) {
      var pending = new ArrayList<Renewal>();
      for (int i = 0; i < sent.size(); i++) {
        if (replies.get(i) instanceof RegistryReply.Pending) {
          pending.add(sent.get(i).again.get());
        } else {
          sent.get(i).onReply.accept(replies.get(i));
        }
      }
      send(pending);
    } else if (reply instanceof Failed failed && failed.problem() != Problem.INVALID) {
      sent.forEach(renewal -> renewal.onReply.accept(failed));
    } else {
      // The shared request can exceed a small limit of frames.
      sent.forEach(renewal -> send(List.of(renewal)));
    }
  }
}
