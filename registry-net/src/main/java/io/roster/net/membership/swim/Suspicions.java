package io.roster.net.membership.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The suspicions that run here: who is suspected, by whom, and until when. Each accuser that counts
 * is passed on.
 */
final class Suspicions {

  /**
   * A node under load is paused again and again, which renews this time. After a calm of that
   * length its pauses are forgotten, so that those of a start do not delay the finding of a process
   * that hangs later.
   */
  private static final long PAUSE_KEPT_NANOS = Duration.ofSeconds(4).toNanos();

  private static final int PAUSE_FACTOR = 4;
  private static final int MAX_MULTIPLIER = 6;
  static final Duration PAUSE = Duration.ofMillis(1_900);
  private static final long ACCEPTED_NANOS = Duration.ofMillis(400).toNanos();

  private final Context context;
  private final Echo echo;
  private final long pauseNanos;
  private final Map<NodeName, Suspicion> running = new LinkedHashMap<>();
  private final Map<NodeName, Pause> pauses = new HashMap<>();
  private int expectedConfirmations;

  /** The longest of a member's pauses that followed each other, and when the last one ended. */
  private record Pause(long nanos, long endedAtNanos) {}

  Suspicions(Context context, Echo echo) {
    this.context = context;
    this.echo = echo;
    this.pauseNanos = context.options.has(Extension.PAUSES) ? PAUSE.toNanos() : 0;
  }

  /** A suspicion begins, in place of any of an earlier version. */
  void begin(Member suspect, List<NodeName> accusers) {
    int accusersMax = 1 + context.options.confirmations();
    var suspicion = new Suspicion(context.nowNanos, accusersMax, accusers);
    running.put(suspect.id().name(), suspicion);
    pass(suspect, suspicion);
    plan(suspect.id().name(), suspicion);
  }

  /** Others accuse a suspect of the same. */
  void confirm(Member suspect, List<NodeName> accusers) {
    var suspicion = running.get(suspect.id().name());
    if (suspicion != null && suspicion.confirm(accusers)) {
      pass(suspect, suspicion);
      plan(suspect.id().name(), suspicion);
    }
  }

  /**
   * Nobody of that name is suspected any more.
   *
   * @return who had accused it, if a suspicion ran
   */
  List<NodeName> end(NodeName name) {
    var suspicion = running.remove(name);
    if (suspicion == null) {
      return List.of();
    }
    if (suspicion.isAccepted()) {
      long age = context.nowNanos - suspicion.startedAtNanos();
      pauses.put(name, new Pause(Math.max(age, pauseBefore(name, suspicion)), context.nowNanos));
    }
    return suspicion.accusers();
  }

  /** The host of a suspect accepts connections: its process is paused or waits for a processor. */
  void accepted(NodeName name) {
    var suspicion = running.get(name);
    if (suspicion != null) {
      suspicion.accepted(context.nowNanos);
    }
  }

  /**
   * Whether the host of a suspect has just accepted a connection; another would load it for
   * nothing.
   */
  boolean isJustAccepted(NodeName name) {
    var suspicion = running.get(name);
    return suspicion != null && suspicion.isAcceptedSince(context.nowNanos - ACCEPTED_NANOS);
  }

  /** Whether the host of a suspect has accepted a connection since the suspicion began. */
  boolean isAccepted(NodeName name) {
    var suspicion = running.get(name);
    return suspicion != null && suspicion.isAccepted();
  }

  /** A suspect answers questions of a while ago: it runs, but is behind. */
  void answered(NodeName name) {
    var suspicion = running.get(name);
    if (suspicion != null) {
      suspicion.answered(context.nowNanos);
    }
  }

  /** This node's own timer was late. Whatever starves it may starve the suspects too. */
  void stalled(long nanos) {
    running.values().forEach(suspicion -> suspicion.accuserStalled(nanos));
  }

  /** Nothing is known of that name any more. */
  void forget(NodeName name) {
    pauses.remove(name);
  }

  /**
   * Whether the time of a suspect is up; but nobody is buried by who does not hear itself. Where it
   * is not, that is asked again in time.
   */
  boolean expired(NodeName name) {
    var suspicion = running.get(name);
    if (suspicion == null) {
      return false;
    }
    if (deadline(name, suspicion) > context.nowNanos) {
      plan(name, suspicion);
      return false;
    }
    var options = context.options;
    if (echo.hearsSince(context.nowNanos - options.probeInterval().toNanos())) {
      return true;
    }
    echo.ask();
    context.after(options.probeTimeout().dividedBy(4), new Agenda.Alarm.SuspicionOver(name));
    return false;
  }

  /** Time in which this node heard nothing, itself included, is given back to every suspect. */
  void giveBack(long nanos) {
    running.forEach(
        (name, suspicion) -> {
          suspicion.prolong(nanos, context.nowNanos);
          plan(name, suspicion);
        });
  }

  /** Suspicions whose confirmations can now come from fewer or more members change their time. */
  void reconsider() {
    int expected = expectedConfirmations();
    if (expected != expectedConfirmations) {
      expectedConfirmations = expected;
      running.forEach(this::plan);
    }
  }

  /** The name that has been suspected for longest, if any is. */
  Optional<NodeName> oldest() {
    return running.keySet().stream().findFirst();
  }

  int size() {
    return running.size();
  }

  private void pass(Member suspect, Suspicion suspicion) {
    context.spread(
        new Rumor.Accused(
            suspect.id(), suspect.version(), MemberState.SUSPECT, suspicion.accusers()));
  }

  private void plan(NodeName name, Suspicion suspicion) {
    context.agenda.at(deadline(name, suspicion), new Agenda.Alarm.SuspicionOver(name));
  }

  private long deadline(NodeName name, Suspicion suspicion) {
    long max = (context.options.has(Extension.CONFIRMATIONS) ? MAX_MULTIPLIER : 1) * least();
    return suspicion.deadlineNanos(expectedConfirmations(), minNanos(name, suspicion, max), max);
  }

  /**
   * No process has longer than an unconfirmed suspicion: one may answer for ever and refute
   * nothing.
   */
  private long minNanos(NodeName name, Suspicion suspicion, long max) {
    long paused = suspicion.isAccepted() ? patience(name, suspicion) : 0;
    long shared = suspicion.isAccepted() ? PAUSE_FACTOR * suspicion.accuserStalledNanos() : 0;
    long late = suspicion.lastAnswerNanos() + pauseNanos;
    return Math.max(least(), Math.min(max, Math.max(paused, late) + shared));
  }

  private long least() {
    return context.options.suspicionMin(context.table.upCount()).toNanos();
  }

  /**
   * How long a process that is there may be paused. Pauses vary widely on a busy machine, so the
   * next one may be several times the last.
   */
  private long patience(NodeName name, Suspicion suspicion) {
    return pauseNanos == 0 ? 0 : Math.max(pauseNanos, PAUSE_FACTOR * pauseBefore(name, suspicion));
  }

  private long pauseBefore(NodeName name, Suspicion suspicion) {
    var pause = pauses.get(name);
    return pause != null && suspicion.startedAtNanos() - pause.endedAtNanos() < PAUSE_KEPT_NANOS
        ? pause.nanos()
        : 0;
  }

  /** Confirmations are asked only of as many members as can still give one. */
  private int expectedConfirmations() {
    // Whoever is trusted and this node itself could accuse; one of them has.
    return Math.min(context.options.confirmations(), context.table.trustedCount());
  }
}
