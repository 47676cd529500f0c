package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** What this node has seen of one peer, through its crashes, and whether it accuses it. */
final class PeerHealth {

  /** A peer is slow only if it is so many times later than most judges. */
  private static final int CONTRAST = 4;

  /** So many small probes in a row do not pass a path that loses packets of any size. */
  private static final int SMALL_PROBES = 16;

  /** Bytes per second. Several times those of probes, and more than a lossy link carries. */
  private static final long BUSY_RATE = 100_000;

  /**
   * What a majority of the judges achieves, as this node sees it.
   *
   * @param limit a reply that takes longer is late
   * @param traffic bytes per second
   * @param isReplying false if this node may be cut off
   * @param isStrained whether the nodes are busy with states, so that any of them can fall behind
   *     for a moment. To exclude it would move yet more copies
   */
  record Norm(long limit, long lateness, long traffic, boolean isReplying, boolean isStrained) {}

  final Promptness promptness;
  final RoundTrips control;
  final RoundTrips data;
  final RoundTrips store;
  final LinkTraffic traffic;

  boolean allowsAside = true;
  boolean isClockOff;
  boolean lacksUdp;
  long paddedAt;

  /** It was seen starting, and either its Hazelcast member or this node's has yet to join. */
  boolean awaitsStore;

  private final HealthSettings times;
  private final Outages outages;

  /** After a cut that is too short for gossip, TCP can still wait for over a second. */
  private final Outages stalls;

  private final Set<Symptom> accusation = EnumSet.noneOf(Symptom.class);
  private Member member;

  /** Whether its current run has announced a Hazelcast member. With voters, it may need none. */
  private boolean hasStore;

  /** The end of its start, in which it may be slow. */
  private long warmAt;

  private long startedAt;

  /** The fastest round trip of its current run, up to {@link HealthSettings#far}. */
  private long distance;

  private long aliveUntil;
  private long accusedAt;
  private long probation;
  private long sickAt;
  private int relapses = -1;
  private long disputedFor;
  private long harmfulFor;

  PeerHealth(Member member, HealthSettings times, long now) {
    this.member = member;
    this.times = times;
    hasStore = member.metadata().arbiterAddress().isPresent();
    control = new RoundTrips(times, now);
    data = new RoundTrips(times, now);
    store = new RoundTrips(times, now);
    traffic = new LinkTraffic(times.slow(), now);
    promptness = new Promptness(times, now);
    outages = new Outages(times);
    stalls = new Outages(times);
    startedAt = now;
    warmAt = now + times.memory();
    aliveUntil = now;
    distance = times.far();
    paddedAt = now;
    sickAt = now;
  }

  void update(Member next, long now) {
    if (!isUp()) {
      promptness.wasDead(now);
    }
    if (isAlive()) {
      aliveUntil = now;
    }
    if (!next.id().equals(member.id())) {
      onRestart(now);
    }
    if (!hasStore && next.metadata().arbiterAddress().isPresent()) {
      hasStore = true;
      beginStart(now); // Hazelcast is the slowest part of a start, even if it comes much later
    }
    member = next;
    awaitsStore |= !member.metadata().arbiterReady();

    if (isAlive()) {
      outages.end(now);
    } else if (!isUp()) {
      store.cancel(); // Hazelcast drops a dead member, and takes its time to merge with it again
    }
  }

  private void beginStart(long now) {
    startedAt = now;
    warmAt = now + times.memory();
  }

  private void onRestart(long now) {
    beginStart(now);
    hasStore = false;
    distance = times.far();
    outages.wasCrash();
    if (isAccused() && accusedAt > aliveUntil && !outages.isFlapping()) {
      accusation.clear(); // it has taken the crash for a flap
      relapses--;
    }
    // It may not become ready while it is aside, and gives up after a minute.
    probation = Math.min(probation, times.probation(1));
  }

  /** A start ends soon after the links work, and Hazelcast at both ends if the peer runs it. */
  void onReply(long took, long now) {
    distance = Math.min(distance, took);
    promptness.waited(control.waited(now), now);
    if (!hasStore || (member.metadata().arbiterReady() && !awaitsStore)) {
      warmAt = Math.min(warmAt, now + times.slow());
    }
  }

  /** A node is at its slowest while it receives its first copies. */
  void prolongStart(long now) {
    if (now < warmAt) {
      warmAt = Math.clamp(now + times.slow(), warmAt, startedAt + times.memory());
    }
  }

  NodeName name() {
    return member.id().name();
  }

  boolean isUp() {
    return member.isUp();
  }

  private boolean isAlive() {
    return member.state() == MemberState.ALIVE;
  }

  /** Whether it has been dead for too long to be flapping. */
  boolean isGone(long now) {
    return !isUp() && now - aliveUntil > 2 * times.memory();
  }

  /** Whether it is dead, and has not been alive lately and after {@code since}. */
  boolean staysDead(long since, long now) {
    return !isUp() && aliveUntil < Math.max(since, now - times.relapse());
  }

  RoundTrips trips(ProbePath path) {
    return switch (path) {
      case CONTROL -> control;
      case DATA -> data;
      case HAZELCAST -> store;
    };
  }

  /**
   * A later reply is late. Replies of a peer that does far more work than the others queue behind
   * that work, and one that was never near is in another region. Neither is a fault.
   */
  long limit(Norm norm, long now) {
    boolean isBusy = traffic.rate(now) > Math.max(BUSY_RATE, CONTRAST * norm.traffic);
    return Math.max(
        norm.limit, isBusy ? times.pause() : Math.min(distance + times.late(), times.far()));
  }

  long lateness(long now, long limit) {
    return Math.max(control.lateness(now, limit), store.lateness(now, limit));
  }

  boolean isAccused() {
    return !accusation.isEmpty();
  }

  /**
   * Judges one round.
   *
   * @param isDisputed whether a judge that seems well finds this peer slow
   */
  void judge(Norm norm, boolean isDisputed, long now) {
    if (isUp() && !isAccused() && isStartingOrStopping(now)) {
      control.excuse(now);
      store.excuse(now);
      return;
    }
    control.onRound(member.state());
    store.onRound(member.state());
    if (!isAlive() && now - aliveUntil >= times.round() && control.waited(now) >= times.pause()) {
      outages.begin(member.id(), norm.isReplying, now);
    }
    if (control.waited(now) < times.stall()) {
      stalls.end(now);
    } else if (isUp()) {
      stalls.begin(member.id(), norm.lateness == 0, now);
    }
    long lateness = lateness(now, limit(norm, now));
    disputedFor = isDisputed && lateness == 0 ? disputedFor + times.round() : 0;
    Optional<Symptom> found = harm(norm, now);
    harmfulFor =
        Math.clamp(
            harmfulFor + (found.isPresent() ? times.round() : -times.round()), 0, times.strain());
    boolean mayBeStrain =
        norm.isStrained
            && harmfulFor < times.strain()
            && !outages.isFlapping()
            && !stalls.isFlapping();
    if (found.isPresent() && (isAccused() || !mayBeStrain)) {
      if (!isAccused()) {
        relapses = now - sickAt > 2 * times.probationMax() ? 0 : relapses + 1;
        probation = times.probation(relapses);
        accusedAt = now;
      }
      accusation.add(found.get());
      sickAt = now;
    } else if (isAccused() && lateness >= Math.max(times.pause(), 2 * norm.lateness)) {
      // Less keeps an accusation than makes one, so that a border case does not come and go.
      sickAt = now;
    } else if (isAccused() && now - sickAt > Math.max(probation, outages.proof())) {
      accusation.clear();
    }
  }

  /** Relapses prolong its verdict, but the states must not lack its copies for minutes. */
  boolean mayHoldCopies(long now) {
    return !isAccused() || now - sickAt > Math.max(times.probation(0), outages.proof());
  }

  /** Ends its probation, unless it was sick in this round. */
  void pardon(long now) {
    if (sickAt < now) {
      accusation.clear();
    }
  }

  boolean isJoiningOrLeaving(long now) {
    return isUp() && (now < warmAt || member.metadata().leaving());
  }

  private boolean isStartingOrStopping(long now) {
    return now < warmAt || (member.metadata().leaving() && !member.metadata().arbiterReady());
  }

  private Optional<Symptom> harm(Norm norm, long now) {
    long slow = Math.max(times.slow(), CONTRAST * norm.lateness);
    long onLink = control.lateness(now, limit(norm, now));
    if (outages.isFlapping()) {
      return Optional.of(Symptom.FLAPPING);
    }
    if (onLink >= slow) {
      // TCP repeats a dropped large packet for ever, and all behind it on that connection waits.
      boolean smallOnesPass =
          data.promptInARow() >= SMALL_PROBES
              || accusation.equals(Set.of(Symptom.NO_LARGE_PACKETS));
      return Optional.of(smallOnesPass ? Symptom.NO_LARGE_PACKETS : Symptom.SLOW_REPLIES);
    }
    if (store.lateness(now, limit(norm, now)) >= slow) {
      return Optional.of(onLink > 0 ? Symptom.SLOW_REPLIES : Symptom.SLOW_HAZELCAST);
    }
    return stalls.isFlapping() && !isAccused()
        ? Optional.of(Symptom.SLOW_REPLIES)
        : Optional.empty();
  }

  Set<Symptom> symptoms() {
    var all = EnumSet.copyOf(accusation);
    if (!isAccused() && disputedFor >= times.slow()) {
      all.add(Symptom.BAD_LINK);
    }
    if (isUp() && lacksUdp) {
      all.add(Symptom.NO_UDP);
    }
    if (isUp() && isClockOff) {
      all.add(Symptom.CLOCK_OFF);
    }
    return all;
  }
}
