package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Agenda;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Probes members: first directly, then through helpers and over a stream. Routine probes follow the
 * probe order. Extra checks verify accusations.
 *
 * <p>A second probe in each interval brings the first suspicion forward; a shorter interval would
 * leave no time for indirect probes. Pings are repeated, because otherwise each lost one triggers
 * more probes, and traffic grows several hundred times at 30 % loss. Repeats to a suspect stop at
 * the probe timeout, because all members probe it. A probe that began with a stream opens a second
 * one at that timeout, because TCP repeats a lost SYN only after a second.
 */
final class Prober {

  private static final int CHECKS_MAX = 16;
  private static final int WAITING_MAX = 4_096;
  private static final int ATTEMPTS = 3;
  private static final int INDIRECT_PROBES = 3;
  private static final int LOOK_AROUND = 12;

  /** For this many intervals after an ack, a routine probe may be skipped. */
  private static final int ANSWERED_INTERVALS = 5;

  private final Context context;
  private final View view;
  private final Streams streams;
  private final Suspicions suspicions;
  private final SelfPing selfPing;
  private final Map<Long, Probe> probes = new HashMap<>();

  /** Repeated pings by their own sequence. */
  private final Map<Long, Repeat> repeats = new HashMap<>();

  private final Map<NodeName, Long> underProbe = new HashMap<>();

  /** Checks that exceed {@link #CHECKS_MAX}. */
  private final SequencedMap<NodeName, Check> waiting = new LinkedHashMap<>();

  private long healthLoweredAtNanos = Long.MIN_VALUE / 2;
  private ObjLongConsumer<Member> onAnswer = (member, probedAtNanos) -> {};

  /**
   * How to probe a member.
   *
   * @param accusation at most one rumor, sent with the ping so that the member can refute it
   * @param withStream whether to open a stream at once, to detect a closed port
   * @param attempts how often to probe while the self-ping fails
   */
  record Check(List<Rumor> accusation, boolean withStream, int attempts) {

    private static final Comparator<Rumor> WEIGHT =
        Comparator.<Rumor>comparingLong(rumor -> rumor.about().incarnation())
            .thenComparingLong(Rumor::version)
            .thenComparingInt(
                rumor -> rumor instanceof Rumor.Accused update ? update.accusers().size() : 0);

    static final Check ROUTINE = new Check(List.of(), false, 1);

    static final Check URGENT = new Check(List.of(), true, 1);

    /** Has several attempts, because other members stop sending the accusation after a while. */
    static Check verify(Rumor accusation, boolean withStream) {
      return new Check(List.of(accusation), withStream, ATTEMPTS);
    }

    /** Merges two checks and keeps the stronger accusation. */
    Check and(Check other) {
      return new Check(
          Stream.concat(other.accusation.stream(), accusation.stream()).max(WEIGHT).stream()
              .toList(),
          withStream || other.withStream,
          Math.max(attempts, other.attempts));
    }
  }

  /** Each repeat has its own sequence, so that its round trip can be measured. */
  private record Repeat(long id, long atNanos) {}

  private static final class Probe {
    final Member target;
    Check check;
    final long startNanos;
    final long endNanos;
    final Agenda.Timer timer;
    final List<Long> repeats = new ArrayList<>();
    Optional<Agenda.Timer> again = Optional.empty();
    final List<Long> streams = new ArrayList<>();

    /** When the indirect probes are due, or were sent once it is {@link #slow}. */
    long slowAtNanos;

    boolean slow;
    boolean accepted;
    boolean refused;
    boolean isTargetSlow;
    int helpers;
    int nacks;

    Probe(Member target, Check check, long startNanos, long endNanos, Agenda.Timer timer) {
      this.target = target;
      this.check = check;
      this.startNanos = startNanos;
      this.endNanos = endNanos;
      this.timer = timer;
    }
  }

  Prober(Context context, View view, Streams streams, Suspicions suspicions, SelfPing selfPing) {
    this.context = context;
    this.view = view;
    this.streams = streams;
    this.suspicions = suspicions;
    this.selfPing = selfPing;
  }

  /** Sets the callback for each successful probe. It gets the time at which the probe began. */
  void onAnswer(ObjLongConsumer<Member> callback) {
    onAnswer = callback;
  }

  /** Starts the next routine probe. */
  void next() {
    if (context.leaving) {
      return;
    }
    var options = context.options;
    context.agenda.at(
        context.nowNanos + scaled(options.probeInterval()) / options.probesPerInterval(),
        this::next);
    selfPing.pingUntilReturned();
    context
        .table
        .nextToProbe()
        .filter(target -> !underProbe.containsKey(target.id().name()))
        .filter(target -> !canSkip(target.id().name()))
        .ifPresent(target -> begin(target, Check.ROUTINE));
    if (options.has(Extension.LOOK_AROUND)) {
      // A suspect whose refutation was lost must not wait for its next turn.
      suspicions.oldest().ifPresent(name -> check(name, Check.ROUTINE));
    }
  }

  /**
   * Whether to skip the routine probe of a member that has just sent a packet. This halves the
   * traffic of small clusters. An occasional probe still measures the round trip and checks the
   * outgoing path. An unhealthy node skips none, because only acks restore its health.
   */
  private boolean canSkip(NodeName name) {
    long interval = context.options.probeInterval().toNanos();
    return context.health.score() == 0
        && context.contacts.receivedSince(name, context.nowNanos - interval / 2)
        && context.contacts.answeredSince(name, context.nowNanos - ANSWERED_INTERVALS * interval);
  }

  /** Probes a member now, or as soon as a running probe ends. */
  void check(NodeName name, Check check) {
    var target = context.table.get(name).filter(Member::isUp);
    if (name.equals(context.self.name()) || target.isEmpty()) {
      return;
    }
    var id = underProbe.get(name);
    if (id != null) {
      var probe = current(id);
      if (probe == null) {
        // That probe was for the previous incarnation and has just been ended.
        check(name, check);
      } else {
        extend(id, probe, check);
      }
    } else if (probes.size() < CHECKS_MAX) {
      begin(target.get(), check);
    } else if (waiting.size() < WAITING_MAX || waiting.containsKey(name)) {
      waiting.merge(name, check, Check::and);
    }
  }

  /** Adds a check to a running probe. */
  private void extend(long id, Probe probe, Check check) {
    if (check.equals(Check.ROUTINE)) {
      return;
    }
    probe.check = probe.check.and(check);
    if (!check.accusation().isEmpty()) {
      context.sendBare(probe.target.gossipAddress(), new Packet.RumorsOnly(), check.accusation());
    }
    if (check.withStream() && probe.streams.stream().noneMatch(streams::isOpen)) {
      openStream(id, probe);
    }
    failIfRefused(id, probe);
  }

  private void probeIndirectly(long id, Probe probe) {
    if (shouldAbandon(probe)) {
      selfPing.ping();
      lowerHealth(1);
      end(id, probe);
      return;
    }
    // The stall that made this timer late may have held up the target too.
    long late = context.nowNanos - probe.slowAtNanos;
    probe.slow = true;
    probe.slowAtNanos = context.nowNanos;
    selfPing.ping();
    context.agenda.at(probe.endNanos + late, step(id, this::fail));
    var target = probe.target;
    // Each further datagram would put a slow process further behind.
    probe.isTargetSlow = suspicions.isSlow(target);
    var helpers =
        context.table.pick(
            probe.isTargetSlow ? 0 : INDIRECT_PROBES,
            member ->
                member.state() == MemberState.ALIVE
                    && !member.id().name().equals(target.id().name()));
    probe.helpers = helpers.size();
    for (Member helper : helpers) {
      context.sendToMember(
          helper, new Packet.PingRequest(id, target.id().name(), target.gossipAddress()));
    }
    if (!suspicions.isJustAccepted(target)) {
      // An earlier stream may have lost its SYN, which TCP repeats only after a second.
      openStream(id, probe);
    }
    failIfRefused(id, probe);
  }

  private void repeat(long id, Probe probe) {
    if (shouldRepeat(probe)) {
      var name = probe.target.id().name();
      var accusation = accusation(probe.target, probe.check);
      long repeat = context.nextSequence();
      repeats.put(repeat, new Repeat(id, context.nowNanos));
      probe.repeats.add(repeat);
      context.sendBare(
          probe.target.gossipAddress(),
          new Packet.Ping(repeat, new Packet.Named(name)),
          accusation.isEmpty() ? context.buddyAccusation(name) : accusation);
      scheduleRepeat(id, probe);
    }
  }

  /** Returns a running probe. Ends it instead if its target has been replaced. */
  private @Nullable Probe current(long id) {
    var probe = probes.get(id);
    if (probe != null && !isCurrent(probe.target)) {
      end(id, probe);
      return null;
    }
    return probe;
  }

  /** All members probe a suspect in every interval, so its repeats end at the probe timeout. */
  private boolean shouldRepeat(Probe probe) {
    return (!probe.slow || !isSuspect(probe))
        && !suspicions.isSlow(probe.target)
        && !shouldAbandon(probe);
  }

  /** The ack may be waiting in this node's socket. More traffic would delay it further. */
  private boolean shouldAbandon(Probe probe) {
    return selfPing.isOverdue() && probe.check.equals(Check.ROUTINE);
  }

  private static boolean isSuspect(Probe probe) {
    return probe.target.state() == MemberState.SUSPECT;
  }

  /** A timer task that does nothing if the probe has ended. */
  private Runnable step(long id, BiConsumer<Long, Probe> action) {
    return () -> {
      var probe = current(id);
      if (probe != null) {
        action.accept(id, probe);
      }
    };
  }

  private boolean isCurrent(Member target) {
    return context.table.get(target.id()).isPresent()
        && context.isAt(target.id().name(), target.gossipAddress());
  }

  private void scheduleRepeat(long id, Probe probe) {
    int most = context.options.probeRepeats();
    if (probe.repeats.size() < most) {
      long gap = (probe.endNanos - probe.startNanos) / (most + 1);
      probe.again = Optional.of(context.agenda.at(context.nowNanos + gap, step(id, this::repeat)));
    }
  }

  /** Returns false if the sequence belongs to no running probe. */
  boolean acked(long sequence, NodeId who, boolean direct) {
    var repeat = repeats.get(sequence);
    long id = repeat == null ? sequence : repeat.id();
    var probe = probes.get(id);
    if (probe == null) {
      return false;
    }
    if (probe.target.id().equals(who)) {
      if (direct) {
        long sentAtNanos = repeat == null ? probe.startNanos : repeat.atNanos();
        context.contacts.answered(who.name(), context.nowNanos, context.nowNanos - sentAtNanos);
      } else {
        context.contacts.answeredIndirectly(who.name(), context.nowNanos);
      }
      succeed(id, probe);
    }
    return true;
  }

  void nacked(long id) {
    var probe = probes.get(id);
    if (probe != null && probe.nacks < probe.helpers) {
      probe.nacks++;
      failIfRefused(id, probe);
    }
  }

  void streamAnswered(long id, NodeId who) {
    var probe = probes.get(id);
    if (probe != null && probe.target.id().equals(who)) {
      if (probe.slow) {
        context.contacts.answeredOverStream(who.name(), probe.startNanos);
      }
      succeed(id, probe);
      if (probe.slow && !context.contacts.lacksUdp(who.name())) {
        check(who.name(), Check.ROUTINE); // in a large cluster, its next turn is far off
      }
    }
  }

  void streamAccepted(long id) {
    var probe = probes.get(id);
    if (probe != null) {
      probe.accepted = true;
      suspicions.accepted(probe.target.id());
    }
  }

  void streamFailed(long id, boolean refused) {
    var probe = probes.get(id);
    if (probe != null) {
      probe.refused |= refused;
      failIfRefused(id, probe);
    }
  }

  private void begin(Member target, Check check) {
    long id = context.nextSequence();
    underProbe.put(target.id().name(), id);
    long now = context.nowNanos;
    var options = context.options;
    long slowAt = now + scaled(options.probeTimeout());
    var timer = context.agenda.at(slowAt, step(id, this::probeIndirectly));
    var probe = new Probe(target, check, now, now + scaled(options.probeInterval()), timer);
    probe.slowAtNanos = slowAt;
    probes.put(id, probe);
    var ping = new Packet.Ping(id, new Packet.Named(target.id().name()));
    var accusation = accusation(target, check);
    if (accusation.isEmpty()) {
      context.sendToMember(target, ping);
    } else {
      context.sendBare(target.gossipAddress(), ping, accusation);
    }
    scheduleRepeat(id, probe);
    if (check.withStream()) {
      openStream(id, probe);
    }
  }

  /** The check's accusation, unless the table has a newer version. */
  private List<Rumor> accusation(Member target, Check check) {
    long version = context.table.get(target.id().name()).map(Member::version).orElse(0L);
    return check.accusation().stream()
        .filter(update -> update.about().equals(target.id()) && update.version() >= version)
        .toList();
  }

  private void openStream(long id, Probe probe) {
    if (!probe.refused) {
      probe.streams.add(
          streams.open(
              new Streams.ForProbe(id),
              probe.target.gossipAddress(),
              new StreamMessage.Probe(context.self, probe.target.id().name())));
    }
  }

  /**
   * A refused connection fails the probe at once if another member reported the death. Otherwise
   * the direct ping must time out and all helpers must send a nack.
   */
  private void failIfRefused(long id, Probe probe) {
    if (!probe.refused || !isCurrent(probe.target)) {
      return;
    }
    boolean isFirstAccuser = accusation(probe.target, probe.check).isEmpty();
    if (!isFirstAccuser || (probe.slow && probe.nacks >= probe.helpers)) {
      fail(id, probe);
    }
  }

  private void succeed(long id, Probe probe) {
    context.health.better();
    end(id, probe);
    onAnswer.accept(probe.target, probe.startNanos);
  }

  private void fail(long id, Probe probe) {
    end(id, probe);
    if (probe.refused) {
      view.refused(probe.target);
      return;
    }
    boolean canReceive = selfPing.canReceiveSince(probe.slowAtNanos);
    if (canReceive) {
      view.unanswered(probe.target, probe.check.accusation());
      if (probe.accepted) {
        suspicions.accepted(probe.target.id());
      }
      if (!isSuspect(probe)) {
        lookAround();
      }
    }
    // After lookAround: a node that is cut off alone would probe the others several times slower.
    lowerHealth(probe.helpers > 0 || probe.isTargetSlow ? probe.helpers - probe.nacks : 1);
    var check = probe.check;
    if (!canReceive && check.attempts() > 1) {
      var retry = new Check(check.accusation(), check.withStream(), check.attempts() - 1);
      check(probe.target.id().name(), retry);
    }
  }

  /** Failures within one interval count once. */
  private void lowerHealth(int by) {
    if (context.nowNanos - healthLoweredAtNanos >= context.options.probeInterval().toNanos()) {
      healthLoweredAtNanos = context.nowNanos;
      context.health.worse(by);
    }
  }

  /**
   * A failure may indicate a split, so probe members without recent traffic. Not called for
   * suspects: under packet loss, probes would trigger each other without end.
   */
  private void lookAround() {
    long lately = context.nowNanos - context.options.probeInterval().toNanos();
    context
        .table
        .pick(
            context.options.has(Extension.LOOK_AROUND) ? LOOK_AROUND : 0,
            member ->
                member.state() == MemberState.ALIVE
                    && !underProbe.containsKey(member.id().name())
                    && !context.contacts.receivedSince(member.id().name(), lately))
        .forEach(member -> check(member.id().name(), Check.ROUTINE));
  }

  private void end(long id, Probe probe) {
    probe.timer.cancel();
    probe.again.ifPresent(Agenda.Timer::cancel);
    probe.repeats.forEach(repeats::remove);
    probes.remove(id);
    underProbe.remove(probe.target.id().name());
    probe.streams.forEach(streams::close);
    while (!waiting.isEmpty() && probes.size() < CHECKS_MAX) {
      var next = waiting.pollFirstEntry();
      check(next.getKey(), next.getValue());
    }
  }

  private long scaled(Duration duration) {
    return duration.toNanos() * context.health.scale();
  }
}
