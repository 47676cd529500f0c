package io.roster.node.leases.internal.protocol;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.names.internal.turns.LineTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an {@code Acquire} in the line for its name, until it is granted or its wait is over.
 *
 * <p>A wait is on the node that got the request, so it need not move with the lease. Out of its
 * turn, it still asks the lease's host at its start, at its end, and each second if that is another
 * node. Only the host can say that the lease lacks the name and that no earlier copy of the request
 * will get it.
 */
public final class NameWaits {

  /** The way from one wait to what decides about its lease. */
  public interface Route {
    /** Fails if the lease has released the name since the first attempt. */
    void attempt(Acquire request, BooleanSupplier isWanted, Consumer<RegistryReply> reply);

    /** Whether this node knows without asking that the lease lives and lacks the name. */
    boolean isKnownToLack(ProcessName name);
  }

  private final NodeId self;
  private final Ticker clock;
  private final Timers timers;
  private final Function<LeaseKey, Route> routes;
  private final LineTable lines;
  private final Consumer<ClientLeaseEffect> effects;
  private final Map<Long, Wait> byTicket = new LinkedHashMap<>();

  /** Also has the waits that are over, and hold a place for the next of their series. */
  private final Map<LeaseKey, SetMultimap<ProcessName, Wait>> byLease = new HashMap<>();

  private boolean isLeaving;

  public NameWaits(
      NodeId self,
      Ticker clock,
      Timers timers,
      Function<LeaseKey, Route> routes,
      LineTable lines,
      Consumer<ClientLeaseEffect> effects) {
    this.self = self;
    this.clock = clock;
    this.timers = timers;
    this.routes = routes;
    this.lines = lines;
    this.effects = effects;
  }

  public void start(long ticket, Acquire request) {
    var wait = new Wait(ticket, request);
    byTicket.put(ticket, wait);
    if (!lines.isOpen(wait.name)) {
      wait.join();
    }
    // After the join, which inherits the place. So nobody gets in between.
    waitsOf(wait.key).get(wait.name).stream()
        .findFirst()
        .filter(Wait::isOver)
        .ifPresent(it -> it.quit(true));
    byLease.computeIfAbsent(wait.key, _ -> LinkedHashMultimap.create(1, 1)).put(wait.name, wait);
    wait.attempt();
  }

  public void turn(long ticket) {
    Wait wait = byTicket.get(ticket);
    if (wait != null) {
      wait.takeTurn();
    }
  }

  /** The next attempt of the lease's waits fails, if the release came after their start. */
  public void released(LeaseKey key, ProcessName name) {
    List.copyOf(waitsOf(key).get(name)).forEach(Wait::wake);
  }

  public void ended(LeaseKey key) {
    List.copyOf(waitsOf(key).values()).forEach(Wait::wake);
  }

  public void cancel(long ticket) {
    Wait wait = byTicket.get(ticket);
    if (wait != null) {
      wait.finish(LeaseReplies.CANCELLED);
      wait.quit(true);
    }
  }

  /** Ends the waits, so that their programs repeat them on another node. */
  public void leave() {
    isLeaving = true;
    byTicket.values().forEach(Wait::wake);
  }

  private SetMultimap<ProcessName, Wait> waitsOf(LeaseKey key) {
    return byLease.getOrDefault(key, ImmutableSetMultimap.of());
  }

  private Timers.Scheduled after(long nanos, Runnable task) {
    return timers.after(Duration.ofNanos(nanos), task);
  }

  private void toLines(LineInput input) {
    effects.accept(new ClientLeaseEffect.ToLines(input));
  }

  private final class Wait {
    final LeaseKey key;
    final ProcessName name;
    private final long ticket;
    private final Acquire request;
    private final long deadlineNanos;
    private final Route route;

    private RegistryReply lastReply = LeaseReplies.CANCELLED;
    private boolean isInLine;
    private boolean hasTurn;
    private boolean isWoken;
    private long attemptNanos;

    /** Null during an attempt. */
    private Timers.@Nullable Scheduled timer;

    Wait(long ticket, Acquire request) {
      this.ticket = ticket;
      this.request = request;
      key = LeaseKey.of(request.lease());
      name = LeasedName.of(request);
      route = routes.apply(key);
      deadlineNanos = clock.nowNanos() + TimeUnit.MILLISECONDS.toNanos(request.waitMillis());
    }

    boolean isOver() {
      return !byTicket.containsKey(ticket);
    }

    void join() {
      if (!isInLine) {
        isInLine = true;
        toLines(new LineInput.Join(ticket, name, key.shown(), true, key));
      }
    }

    /** The leases of a silent host step out until it replies, or each would cost a second. */
    void takeTurn() {
      if (timer == null && clock.nowNanos() - attemptNanos >= LeaseTimes.SILENCE) {
        isInLine = false;
        toLines(new LineInput.Quit(ticket, true));
      } else {
        hasTurn = true;
        wake();
      }
    }

    void wake() {
      isWoken = true;
      if (isOver()) {
        quit(false);
      } else if (timer != null) {
        timer.cancel();
        timer = after(0, this::attempt);
      }
    }

    void attempt() {
      boolean isTurn = hasTurn;
      hasTurn = false;
      attemptNanos = clock.nowNanos();
      timer = null;
      isWoken = false;
      if (isLeaving) {
        onReply(LeaseReplies.LEAVING, isTurn);
        return;
      }
      Optional<RegistryReply> refusal =
          isTurn ? Optional.empty() : lines.ownerIfBehind(name, self, ticket).map(Taken::new);
      route.attempt(
          refusal.isEmpty() ? request : request.outOfTurn(),
          () -> !isOver(),
          reply -> onReply(reply instanceof Taken ? refusal.orElse(reply) : reply, isTurn));
    }

    /** All waits check at the same moment, so they share a wake-up and their frames. */
    private Timers.Scheduled nextCheck() {
      long nanos = LeaseTimes.WAIT_CHECK - Math.floorMod(clock.nowNanos(), LeaseTimes.WAIT_CHECK);
      return after(Math.min(nanos, deadlineNanos - clock.nowNanos()), this::check);
    }

    private void check() {
      boolean knowsReply =
          route.isKnownToLack(name) && lines.ownerIfBehind(name, self, ticket).isPresent();
      if (knowsReply && clock.nowNanos() < deadlineNanos) {
        timer = nextCheck();
      } else {
        attempt();
      }
    }

    private void onReply(RegistryReply reply, boolean wasTurn) {
      if (isOver()) {
        return;
      }
      long nanos = deadlineNanos - clock.nowNanos();
      if (reply instanceof Taken && nanos > 0) {
        lastReply = reply;
        join();
        if (wasTurn) {
          toLines(new LineInput.Missed(ticket));
        }
        timer = isWoken ? after(0, this::attempt) : nextCheck();
      } else if (reply instanceof Taken && request.keepsPlace()) {
        finish(reply);
        timer = after(LeaseTimes.SERIES_GAP, () -> quit(true));
      } else {
        boolean isReleased = reply instanceof Failed failed && failed.isCancelled();
        quit(!isReleased && !(reply instanceof Granted));
        finish(isReleased ? lastReply : reply);
      }
    }

    void finish(RegistryReply reply) {
      byTicket.remove(ticket);
      effects.accept(new ClientLeaseEffect.Reply(ticket, reply));
    }

    void quit(boolean mayReturn) {
      if (timer != null) {
        timer.cancel();
      }
      byLease.computeIfPresent(
          key, (_, all) -> all.remove(name, this) && all.isEmpty() ? null : all);
      if (isInLine) {
        toLines(new LineInput.Quit(ticket, mayReturn));
      }
    }
  }
}
