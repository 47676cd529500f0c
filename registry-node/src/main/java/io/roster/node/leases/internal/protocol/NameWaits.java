package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Doubling;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeasedName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an {@code Acquire} until its name is free or its wait is over.
 *
 * <p>A wait is on the node that got the request, so it need not move with the lease. A release
 * wakes the oldest wait of each node. All try again each second, which also tells them of the end
 * of their lease.
 */
final class NameWaits {
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** After a release, which the host of the waiting lease may not have seen yet. */
  private static final long FIRST_RETRY_NANOS = 20_000_000L;

  private final LeaseAgenda agenda;
  private final LeaseRecords records;
  private final LeaseRouter router;
  private final Consumer<ClientLeaseEffect> effects;
  private final Map<ProcessName, SequencedSet<Wait>> lines = new HashMap<>();
  private final Map<Long, Wait> byTicket = new LinkedHashMap<>();
  private boolean isLeaving;

  NameWaits(
      LeaseAgenda agenda,
      LeaseRecords records,
      LeaseRouter router,
      Consumer<ClientLeaseEffect> effects) {
    this.agenda = agenda;
    this.records = records;
    this.router = router;
    this.effects = effects;
  }

  void start(long ticket, Acquire request) {
    var wait = new Wait(ticket, request);
    if (!lines.containsKey(wait.name)) {
      effects.accept(new ClientLeaseEffect.Watch(wait.name, true));
    }
    lines.computeIfAbsent(wait.name, _ -> new LinkedHashSet<>()).add(wait);
    byTicket.put(ticket, wait);
    wait.attempt();
  }

  void freed(ProcessName name) {
    SequencedSet<Wait> line = lines.get(name);
    if (line != null) {
      line.getFirst().wake();
    }
  }

  /** The next attempt of the lease's waits fails, if the release came after their start. */
  void released(LeaseKey key, ProcessName name) {
    SequencedSet<Wait> line = lines.get(name);
    if (line != null) {
      line.stream().filter(wait -> wait.key.equals(key)).forEach(Wait::wake);
    }
  }

  void cancel(long ticket) {
    Wait wait = byTicket.get(ticket);
    if (wait != null) {
      wait.finish(LeaseReplies.CANCELLED);
    }
  }

  /** Ends the waits, so that their programs repeat them on another node. */
  void leave() {
    isLeaving = true;
    byTicket.values().forEach(Wait::wake);
  }

  private final class Wait {
    final LeaseKey key;
    final ProcessName name;
    private final long ticket;
    private final Acquire request;
    private final long deadlineNanos;

    /** The version of the lease at the start of the wait. */
    private long since = LeaseRouter.ALWAYS;

    private RegistryReply lastReply = LeaseReplies.CANCELLED;
    private long retryNanos = RETRY_NANOS;
    private boolean isWoken;

    /** Null during an attempt. */
    private LeaseAgenda.@Nullable Timer timer;

    Wait(long ticket, Acquire request) {
      this.ticket = ticket;
      this.request = request;
      key = LeaseKey.of(request.lease());
      name = LeasedName.of(request);
      deadlineNanos = agenda.now() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
    }

    void wake() {
      isWoken = true;
      retryNanos = FIRST_RETRY_NANOS;
      if (timer != null) {
        timer.cancel();
        timer = agenda.after(0, this::attempt);
      }
    }

    void attempt() {
      timer = null;
      isWoken = false;
      if (isLeaving) {
        finish(LeaseReplies.LEAVING);
        return;
      }
      if (since == LeaseRouter.ALWAYS) {
        since = records.live(key).map(LeaseRecord::version).orElse(since);
      }
      router.route(request, since, () -> byTicket.containsKey(ticket), this::onReply);
    }

    private void onReply(RegistryReply reply) {
      long nanos = deadlineNanos - agenda.now();
      if (!(reply instanceof Taken) || nanos <= 0) {
        finish(reply.equals(LeaseReplies.CANCELLED) ? lastReply : reply);
      } else if (byTicket.containsKey(ticket)) {
        lastReply = reply;
        timer = agenda.after(isWoken ? 0 : Math.min(nanos, retryNanos), this::attempt);
        retryNanos = Doubling.delay(retryNanos, RETRY_NANOS, 1);
      }
    }

    void finish(RegistryReply reply) {
      if (byTicket.remove(ticket) == null) {
        return;
      }
      if (timer != null) {
        timer.cancel();
      }
      effects.accept(new ClientLeaseEffect.Reply(ticket, reply));
      SequencedSet<Wait> line = Objects.requireNonNull(lines.get(name));
      boolean wasFirst = line.getFirst().equals(this);
      line.remove(this);
      if (line.isEmpty()) {
        lines.remove(name);
        effects.accept(new ClientLeaseEffect.Watch(name, false));
      } else if (wasFirst && !(reply instanceof Granted)) {
        line.getFirst().wake(); // this wait may have used up the news of a release
      }
    }
  }
}
