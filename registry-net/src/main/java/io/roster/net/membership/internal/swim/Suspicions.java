package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Rumor;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The running suspicions and their timeouts.
 *
 * <p>A suspect whose host accepts connections is paused rather than dead, and gets at least 1.9 s,
 * which each late ack restarts. From its third pause in a row, with less than four seconds between
 * them, it gets four times its longest pause. If this node's own timers are late, four times that
 * delay is added, because both may share a machine. The total never exceeds the timeout of an
 * unconfirmed suspicion.
 */
final class Suspicions {

  /**
   * A member's pauses are forgotten after this long without another. So pauses at startup do not
   * delay the detection of a later hang.
   */
  private static final long PAUSE_KEPT_NANOS = Duration.ofSeconds(4).toNanos();

  private static final int PAUSE_FACTOR = 4;
  private static final int MAX_MULTIPLIER = 6;
  static final Duration PAUSE = Duration.ofMillis(1_900);
  private static final long ACCEPTED_NANOS = Duration.ofMillis(400).toNanos();

  private final Context context;
  private final SelfPing selfPing;
  private final Consumer<NodeName> onTimeout;
  private final long pauseNanos;
  private final Map<NodeName, Suspicion> running = new LinkedHashMap<>();
  private final Map<NodeName, Pause> pauses = new HashMap<>();
  private int expectedConfirmations;

  /** The longest of a member's consecutive pauses, and the end of the last. */
  private record Pause(long nanos, long endedAtNanos, boolean isRepeated) {}

  Suspicions(Context context, SelfPing selfPing, Consumer<NodeName> onTimeout) {
    this.onTimeout = onTimeout;
    this.context = context;
    this.selfPing = selfPing;
    this.pauseNanos = context.options.has(Extension.PAUSES) ? PAUSE.toNanos() : 0;
  }

  /** Replaces any suspicion of an earlier version. */
  void begin(Member suspect, List<NodeName> accusers) {
    int accusersMax = 1 + context.options.confirmations();
    var suspicion = new Suspicion(context.nowNanos, accusersMax, accusers);
    running.put(suspect.id().name(), suspicion);
    spread(suspect, suspicion);
    schedule(suspect.id().name(), suspicion);
  }

  void confirm(Member suspect, List<NodeName> accusers) {
    var suspicion = running.get(suspect.id().name());
    if (suspicion != null && suspicion.confirm(accusers)) {
      spread(suspect, suspicion);
      schedule(suspect.id().name(), suspicion);
    }
  }

  /** Ends the suspicion, if any, and returns its accusers. */
  List<NodeName> end(NodeName name) {
    var suspicion = running.remove(name);
    if (suspicion == null) {
      return List.of();
    }
    if (suspicion.isAccepted()) {
      long age = context.nowNanos - suspicion.startedAtNanos;
      Optional<Pause> before = pauseBefore(name, suspicion);
      long longest = Math.max(age, before.map(Pause::nanos).orElse(0L));
      pauses.put(name, new Pause(longest, context.nowNanos, before.isPresent()));
    }
    return suspicion.accusers();
  }

  /** The suspect's host accepted a connection, so its process is paused or waiting for CPU. */
  void accepted(NodeId id) {
    of(id).ifPresent(suspicion -> suspicion.acceptedAtNanos = context.nowNanos);
  }

  /** Whether the suspect's host has just accepted a connection. Another would only add load. */
  boolean isJustAccepted(Member member) {
    var suspicion = running.get(member.id().name());
    return suspicion != null && suspicion.acceptedAtNanos >= context.nowNanos - ACCEPTED_NANOS;
  }

  /** Whether the member is a suspect whose host accepts connections. */
  boolean isSlow(Member member) {
    var suspicion = running.get(member.id().name());
    return suspicion != null && suspicion.isAccepted();
  }

  /** A late ack: the suspect is running but slow. */
  void answered(NodeId id) {
    of(id).ifPresent(suspicion -> suspicion.answeredAtNanos = context.nowNanos);
  }

  private Optional<Suspicion> of(NodeId id) {
    return Optional.ofNullable(running.get(id.name()))
        .filter(suspicion -> context.table.get(id).isPresent());
  }

  /** This node's own timer was late. Whatever starves it may starve the suspects too. */
  void stalled(long nanos) {
    running.values().forEach(suspicion -> suspicion.accuserStalledNanos += nanos);
  }

  void forget(NodeName name) {
    pauses.remove(name);
  }

  /**
   * Declares the suspect dead if its time is up and the self-ping works. Otherwise checks later.
   */
  private void expire(NodeName name) {
    var suspicion = running.get(name);
    if (suspicion == null) {
      return;
    }
    if (deadline(name, suspicion) > context.nowNanos) {
      schedule(name, suspicion);
    } else if (selfPing.canReceiveSince(
        context.nowNanos - context.options.probeInterval().toNanos())) {
      onTimeout.accept(name);
    } else {
      selfPing.ping();
      context.after(context.options.probeTimeout().dividedBy(4), () -> expire(name));
    }
  }

  /** Extends all suspicions by the time in which this node could not receive. */
  void extendAll(long nanos) {
    running.forEach(
        (name, suspicion) -> {
          suspicion.startedAtNanos = Math.min(context.nowNanos, suspicion.startedAtNanos + nanos);
          schedule(name, suspicion);
        });
  }

  /** Resets the timers if the number of members that can confirm has changed. */
  void updateTimers() {
    int expected = expectedConfirmations();
    if (expected != expectedConfirmations) {
      expectedConfirmations = expected;
      running.forEach(this::schedule);
    }
  }

  Optional<NodeName> oldest() {
    return running.keySet().stream().findFirst();
  }

  int size() {
    return running.size();
  }

  private void spread(Member suspect, Suspicion suspicion) {
    context.spread(
        new Rumor.Accused(
            suspect.id(), suspect.version(), MemberState.SUSPECT, suspicion.accusers()));
  }

  private void schedule(NodeName name, Suspicion suspicion) {
    context.agenda.at(deadline(name, suspicion), () -> expire(name));
  }

  private long deadline(NodeName name, Suspicion suspicion) {
    long max = (context.options.has(Extension.CONFIRMATIONS) ? MAX_MULTIPLIER : 1) * minTimeout();
    return suspicion.deadlineNanos(expectedConfirmations(), minNanos(name, suspicion, max), max);
  }

  /** Capped by {@code max}, because a process could keep replying without ever refuting. */
  private long minNanos(NodeName name, Suspicion suspicion, long max) {
    long paused = suspicion.isAccepted() ? pauseTimeout(name, suspicion) : 0;
    long shared = suspicion.isAccepted() ? PAUSE_FACTOR * suspicion.accuserStalledNanos : 0;
    long late = suspicion.answeredAtNanos - suspicion.startedAtNanos + pauseNanos;
    return Math.max(minTimeout(), Math.min(max, Math.max(paused, late) + shared));
  }

  private long minTimeout() {
    return context.options.suspicionMin(context.table.upCount()).toNanos();
  }

  /**
   * Pauses vary widely on a busy machine, so the next one may be several times the last. One pause
   * does not show a busy machine, and writes wait for as long as the suspicion lasts.
   */
  private long pauseTimeout(NodeName name, Suspicion suspicion) {
    long longest =
        pauseBefore(name, suspicion).filter(Pause::isRepeated).map(Pause::nanos).orElse(0L);
    return pauseNanos == 0 ? 0 : Math.max(pauseNanos, PAUSE_FACTOR * longest);
  }

  private Optional<Pause> pauseBefore(NodeName name, Suspicion suspicion) {
    return Optional.ofNullable(pauses.get(name))
        .filter(pause -> suspicion.startedAtNanos - pause.endedAtNanos() < PAUSE_KEPT_NANOS);
  }

  private int expectedConfirmations() {
    // The trusted members and this node can accuse, and one of them is the first accuser.
    return Math.min(context.options.confirmations(), context.table.trustedCount());
  }
}
