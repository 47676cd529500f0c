package io.roster.net.client;

import com.google.common.net.InetAddresses;
import io.netty.util.NetUtil;
import io.roster.core.time.Timers;
import io.roster.net.internal.dns.HostLookups;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.Backoff;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which address a client dials when, until one accepts it. Each round tries every address
 * once. The lock of the connection guards all mutable state.
 */
final class NodeSearch {
  /** The delay before the next address is dialed in parallel: the minimum of RFC 8305. */
  private static final Duration DIAL_DELAY = Duration.ofMillis(100);

  /** How long a silent address or DNS server delays another attempt with the known addresses. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

  /** What the search needs of the connection. */
  interface Owner {
    /** Ends with {@link #accept} or {@link #onFailed}. */
    void dial(Attempt attempt);

    /** Runs {@code action} with the lock. */
    void locked(Runnable action);

    /** Runs {@code action} with the lock. */
    Timers.Scheduled after(Duration delay, Runnable action);

    /** No address has accepted the client. If there is a refusal, retrying will not help. */
    void onRoundFailed(@Nullable String refusal);
  }

  /** One dial of an address, or one lookup of a name. */
  record Attempt(long number, InetSocketAddress address) {}

  private enum Goal {
    NONE,
    /** The client has no connection. */
    ANY_NODE,
    /** The client keeps its connection unless one round finds another. */
    OTHER_NODE
  }

  final NodeAddresses addresses;
  private final HostLookups<InetSocketAddress> lookups;
  private final LinkTimes times;
  private final Owner owner;
  private final Set<Attempt> running = new HashSet<>();
  private final List<InetSocketAddress> untried = new ArrayList<>();
  private Goal goal = Goal.NONE;

  /** The latest refusal in the current round. */
  private @Nullable String refusal;

  private @Nullable String lastFailure;
  private long attempts;
  private int failedRounds;

  NodeSearch(
      NodeAddresses addresses,
      HostLookups<InetSocketAddress> lookups,
      LinkTimes times,
      Owner owner) {
    this.addresses = addresses;
    this.lookups = lookups;
    this.times = times;
    this.owner = owner;
  }

  /** Searches until a node accepts the client. */
  void findAny() {
    goal = Goal.ANY_NODE;
    // Their addresses may be former ones, whose refusal means nothing.
    running.clear();
    beginRound();
  }

  /** Makes one round. */
  void findOther() {
    if (goal == Goal.NONE || untried.isEmpty()) {
      goal = Goal.OTHER_NODE;
      beginRound();
    }
  }

  boolean isIdle() {
    return goal == Goal.NONE;
  }

  /** Dials only this address. No search may be under way. */
  void findOnly(InetSocketAddress address) {
    goal = Goal.OTHER_NODE;
    untried.add(address);
    tryNext();
  }

  void stop() {
    goal = Goal.NONE;
    running.clear();
    untried.clear();
    lastFailure = null;
    failedRounds = 0;
  }

  /** Ends the search if it still wants this attempt. */
  boolean accept(Attempt attempt) {
    boolean isWanted = running.contains(attempt);
    if (isWanted) {
      stop();
    }
    return isWanted;
  }

  @Nullable String lastFailure() {
    return lastFailure;
  }

  private void beginRound() {
    refusal = null;
    untried.clear();
    untried.addAll(addresses.round(goal == Goal.OTHER_NODE));
    running.forEach(attempt -> untried.remove(attempt.address));
    tryNext();
  }

  private void tryNext() {
    if (untried.isEmpty()) {
      return;
    }
    var attempt = new Attempt(++attempts, untried.removeFirst());
    running.add(attempt);
    // A partitioned node does not respond at all, so dialing in sequence would take too long.
    afterIfRunning(DIAL_DELAY, attempt, this::proceed);
    if (isName(attempt.address)) {
      lookUp(attempt);
    } else {
      owner.dial(attempt);
    }
  }

  private void afterIfRunning(Duration delay, Attempt attempt, Runnable action) {
    owner.after(
        delay,
        () -> {
          if (running.contains(attempt)) {
            action.run();
          }
        });
  }

  private static boolean isName(InetSocketAddress address) {
    String host = address.getHostString();
    return address.isUnresolved() && !host.contains(":") && !InetAddresses.isInetAddress(host);
  }

  private void lookUp(Attempt attempt) {
    List<InetSocketAddress> last = lookups.last(attempt.address);
    afterIfRunning(
        last.isEmpty() ? times.handshake() : SILENCE_MAX,
        attempt,
        () -> onLookedUp(attempt, last, "no reply from DNS"));
    var unused =
        lookups
            .start(attempt.address)
            .whenComplete(
                (found, thrown) ->
                    owner.locked(
                        () ->
                            onLookedUp(
                                attempt,
                                thrown == null ? found : last,
                                thrown == null ? "no address" : thrown.toString())));
  }

  private void onLookedUp(Attempt attempt, List<InetSocketAddress> found, String otherwise) {
    if (found.isEmpty()) {
      onFailed(attempt, false, otherwise);
    } else if (running.remove(attempt)) {
      untried.addAll(0, found);
      running.forEach(other -> untried.remove(other.address));
      List<InetSocketAddress> ordered = addresses.inOrder(untried);
      untried.clear();
      untried.addAll(ordered);
      proceed();
    }
  }

  void onFailed(Attempt attempt, boolean isRefused, String reason) {
    if (!running.remove(attempt)) {
      return;
    }
    var node =
        NetUtil.toSocketAddressString(attempt.address.getHostString(), attempt.address.getPort());
    lastFailure = node + ": " + reason;
    if (isRefused) {
      refusal = "the node at " + node + " refuses this client: " + reason;
    }
    if (untried.isEmpty()) {
      proceed();
    } else {
      owner.after(Duration.ofMillis(1), this::tryNext);
    }
  }

  private void proceed() {
    if (!untried.isEmpty()) {
      tryNext();
    } else if (goal == Goal.OTHER_NODE) {
      goal = running.isEmpty() ? Goal.NONE : goal;
    } else if (running.isEmpty()) {
      // Report a refusal even if other nodes were unreachable. A timeout would hide the cause.
      owner.onRoundFailed(refusal);
      double random = ThreadLocalRandom.current().nextDouble();
      beginRoundAfter(
          Backoff.pause(times.redialMin(), times.redialMax(), failedRounds++, random), () -> true);
    } else {
      // A round with a refusal must end, so that the client reports it.
      beginRoundAfter(SILENCE_MAX, () -> refusal == null && !running.isEmpty());
    }
  }

  /** Does nothing if another attempt has begun by then. */
  private void beginRoundAfter(Duration delay, BooleanSupplier isNeeded) {
    long before = attempts;
    owner.after(
        delay,
        () -> {
          if (goal == Goal.ANY_NODE && attempts == before && isNeeded.getAsBoolean()) {
            beginRound();
          }
        });
  }
}
