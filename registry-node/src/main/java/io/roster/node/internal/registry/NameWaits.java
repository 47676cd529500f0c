package io.roster.node.internal.registry;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.internal.listeners.Inline;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Repeats an {@code Acquire} until its name is free or its wait is over. Thread-safe.
 *
 * <p>A wait is on the node that got the request, so it delays no renewal and need not move with the
 * lease. A release wakes the oldest wait of each node. All try again each second, which also tells
 * them of the end of their lease.
 */
final class NameWaits {
  private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

  private record Line(NameEvent.Subscription events, SequencedSet<Wait> waits) {}

  private final ProcessSystem system;
  private final GlobalNames names;
  private final LeaseRouter router;

  /** Guarded by this. */
  private final Map<ProcessName, Line> lines = new HashMap<>();

  private volatile boolean isLeaving;

  NameWaits(ProcessSystem system, GlobalNames names, LeaseRouter router) {
    this.system = system;
    this.names = names;
    this.router = router;
  }

  /** Cancelling the result prevents further attempts. */
  CompletableFuture<RegistryReply> start(Acquire request) {
    ProcessName name = RegistryInput.globalName(request);
    var wait = new Wait(request);
    add(name, wait);
    var _ =
        wait.result.whenComplete(
            (_, _) -> {
              remove(name, wait);
              wakeIfFree(name);
            });
    wait.attempt();
    return wait.result;
  }

  private synchronized void add(ProcessName name, Wait wait) {
    NameEvent.Listener listener = (NameEvent.Listener & Inline) _ -> wakeIfFree(name);
    lines
        .computeIfAbsent(name, _ -> new Line(names.watch(name, listener), new LinkedHashSet<>()))
        .waits
        .add(wait);
  }

  private synchronized void remove(ProcessName name, Wait wait) {
    Line line = requireNonNull(lines.get(name));
    line.waits.remove(wait);
    if (line.waits.isEmpty()) {
      line.events.close();
      lines.remove(name);
    }
  }

  private synchronized void wakeIfFree(ProcessName name) {
    Line line = lines.get(name);
    if (line != null && names.whereis(name).isEmpty()) {
      line.waits.getFirst().wake();
    }
  }

  /** Ends the waits, so that their programs repeat them on another node. */
  synchronized void leave() {
    isLeaving = true;
    lines.values().forEach(line -> line.waits.forEach(Wait::wake));
  }

  private final class Wait {
    final CompletableFuture<RegistryReply> result = new CompletableFuture<>();
    private final Acquire request;
    private final long deadlineNanos;

    /** Replaced before each attempt, so that a release during the attempt is not missed. */
    private volatile CompletableFuture<Boolean> woken = new CompletableFuture<>();

    Wait(Acquire request) {
      this.request = request;
      deadlineNanos =
          system.ticker().nowNanos() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
    }

    void wake() {
      woken.complete(true);
    }

    void attempt() {
      woken = new CompletableFuture<>();
      if (isLeaving) {
        result.complete(LocalLeases.LEAVING);
      } else if (!result.isDone()) {
        var _ = router.route(request).thenAccept(this::onReply);
      }
    }

    private void onReply(RegistryReply reply) {
      long nanos = deadlineNanos - system.ticker().nowNanos();
      if (!(reply instanceof Taken) || nanos <= 0) {
        result.complete(reply);
        return;
      }
      var timer = system.timers().after(Duration.ofNanos(Math.min(nanos, RETRY_NANOS)), this::wake);
      // On another thread, because the waker holds the lock.
      var _ =
          woken.thenRunAsync(
              () -> {
                timer.cancel();
                attempt();
              },
              Thread::startVirtualThread);
    }
  }
}
