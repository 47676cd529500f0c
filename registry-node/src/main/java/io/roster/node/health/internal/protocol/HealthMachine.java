package io.roster.node.health.internal.protocol;

import com.google.common.collect.Maps;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.machine.Machine;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.health.internal.protocol.HealthMessage.Opinion;
import io.roster.node.health.internal.protocol.HealthMessage.Ping;
import io.roster.node.health.internal.protocol.HealthMessage.Pong;
import io.roster.node.health.internal.protocol.PeerHealth.Norm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds sick nodes. A few judges probe every node, and compare it with the other judges. Each probe
 * carries its judge's opinion, and every node counts the opinions for itself ({@link Jury}). So the
 * time to a verdict, and the cost for a node that is no judge, are the same in a cluster of any
 * size.
 */
public final class HealthMachine implements Machine<HealthInput, HealthEffect> {

  /** How many doubtful nodes a judge watches closely, which limits its probes. */
  private static final int DOUBTED_MAX = 4;

  private static final long CLOCK_OFFSET_MAX_MILLIS = 1_000;

  private record Heard(Opinion opinion, long at) {}

  private final NodeName self;
  private final HealthSettings settings;
  private final Map<NodeName, PeerHealth> peers = new TreeMap<>();
  private final Map<NodeName, Heard> heard = new TreeMap<>();
  private final Map<NodeName, Long> asideSince = new TreeMap<>();
  private final List<HealthEffect> effects = new ArrayList<>();
  private final PeerProbes probes;
  private final PauseDetector pauses;
  private Jury jury;
  private Norm norm;
  private Opinion opinion = Opinion.NONE;
  private Diagnosis diagnosis = Diagnosis.NONE;
  private Set<NodeName> watchedClosely = Set.of();
  private StateCopies copies = StateCopies.NONE;
  private long now;
  private long roundAt;
  private long wakeAt = NEVER;

  public HealthMachine(NodeName self, HealthSettings settings) {
    this.self = self;
    this.settings = settings;
    pauses = new PauseDetector(settings.late() / 2);
    probes = new PeerProbes(settings, effects::add);
    norm = new Norm(settings.late(), 0, 0, false, false);
    jury = chooseJury();
  }

  @Override
  public List<HealthEffect> handle(HealthInput input, long nowNanos) {
    advance(nowNanos);
    switch (input) {
      case HealthInput.MemberChanged(var member) -> onMember(member);
      case HealthInput.LinkUp(var name) -> peer(name).ifPresent(this::onLink);
      case HealthInput.Received(var from, Ping ping, long millis) -> onPing(from, ping, millis);
      case HealthInput.Received(var from, Pong pong, long millis) ->
          peer(from).ifPresent(peer -> onPong(peer, pong, millis));
      case HealthInput.Moved(var name, long bytes) ->
          peer(name).ifPresent(it -> it.traffic.update(bytes, now));
      case HealthInput.WithoutUdp(var names) ->
          peers.forEach((name, peer) -> peer.lacksUdp = names.contains(name));
      case HealthInput.CopiesChanged(var next) -> copies = next;
      case HealthInput.StoreProbed(var name, long id, var outcome) ->
          peer(name).filter(it -> it.store.awaits(id)).ifPresent(it -> onStore(it, outcome));
    }
    return drain();
  }

  @Override
  public List<HealthEffect> tick(long nowNanos) {
    advance(nowNanos);
    if (now < wakeAt) {
      return List.of();
    }
    if (now >= roundAt) {
      // Not by SharedTicks: a round that is a little short would miss the limits that are whole
      // rounds.
      roundAt = now + settings.round();
      round();
    } else {
      watchedClosely.forEach(name -> peer(name).ifPresent(this::probe));
    }
    long next = watchedClosely.isEmpty() ? roundAt : Math.min(roundAt, now + settings.closeGap());
    wakeAt = peers.isEmpty() && diagnosis.equals(Diagnosis.NONE) ? NEVER : next;
    return drain();
  }

  @Override
  public long wakeNanos() {
    return wakeAt;
  }

  /** A late timer means that this node has stalled, perhaps ever since its last step. */
  private void advance(long to) {
    if (pauses.detect(Math.max(wakeAt, now), to) > 0) {
      long stall = to - now;
      for (PeerHealth peer : peers.values()) {
        Stream.of(ProbePath.values()).forEach(path -> peer.trips(path).stalled(stall));
      }
      heard.replaceAll((_, it) -> new Heard(it.opinion, it.at + stall));
    }
    now = to;
  }

  private void onMember(Member member) {
    NodeName name = member.id().name();
    if (member.state() == MemberState.LEFT) {
      peers.remove(name);
    } else if (!name.equals(self) && (member.isUp() || peers.containsKey(name))) {
      peers.computeIfAbsent(name, _ -> new PeerHealth(member, settings, now)).update(member, now);
    }
    jury = chooseJury();
    if (wakeAt == NEVER) {
      roundAt = now;
      wakeAt = now;
    }
  }

  private void onLink(PeerHealth peer) {
    peer.control.lost();
    peer.data.cancel();
    if (isJudge()) {
      probe(peer);
    }
  }

  private void onPing(NodeName from, Ping ping, long epochMillis) {
    var pong =
        new Pong(ping.path(), ping.id(), ping.padding(), epochMillis, settings.allowsAside());
    effects.add(new HealthEffect.Send(from, pong));
    Heard before = heard.put(from, new Heard(ping.opinion(), now));
    if (before == null || !before.opinion.equals(ping.opinion())) {
      count();
    }
  }

  private void onPong(PeerHealth peer, Pong pong, long epochMillis) {
    RoundTrips trips = peer.trips(pong.path());
    if (trips.awaits(pong.id())) {
      // The id is the time of sending, and the peer has read its clock at some time since.
      long error = TimeUnit.NANOSECONDS.toMillis(now - pong.id());
      peer.isClockOff =
          Math.abs(pong.epochMillis() - epochMillis) > CLOCK_OFFSET_MAX_MILLIS + error;
      peer.allowsAside = pong.allowsAside();
      peer.onReply(now - pong.id(), now);
      trips.replied(now, peer.limit(norm, now));
    }
  }

  private void onStore(PeerHealth peer, HealthInput.Outcome outcome) {
    peer.awaitsStore &= outcome == HealthInput.Outcome.SKIPPED;
    RoundTrips trips = peer.store;
    switch (outcome) {
      case REPLIED -> trips.replied(now, peer.limit(norm, now));
      case FAILED -> trips.lost();
      case SKIPPED -> trips.cancel();
    }
  }

  private void round() {
    if (peers.values().removeIf(peer -> peer.isGone(now))) {
      jury = chooseJury();
    }
    if (isJudge()) {
      judge();
      count();
      peers.values().forEach(this::probe);
    } else {
      opinion = Opinion.NONE;
      watchedClosely = Set.of();
      count();
    }
  }

  private void judge() {
    long limit = settings.late() + 2 * ofMostJudges(it -> it.control.usual());
    long lateness = ofMostJudges(it -> it.lateness(now, limit));
    norm =
        new Norm(
            limit,
            lateness,
            ofMostJudges(it -> it.traffic.rate(now)),
            ofMostJudges(it -> it.control.waited(now)) < settings.round(),
            isStrained(lateness));
    var seen = new TreeMap<NodeName, Set<Symptom>>();
    boolean allowsAside = settings.allowsAside();
    for (PeerHealth peer : peers.values()) {
      allowsAside &= !peer.isUp() || peer.allowsAside;
      if (copies == StateCopies.MOVING) {
        peer.prolongStart(now);
      }
      peer.judge(norm, isDisputed(peer.name()), now);
    }
    // A node that only serves its probation must not keep a sick one from being set aside.
    Set<NodeName> accused = Maps.filterValues(peers, PeerHealth::isAccused).keySet();
    if (accused.size() > 1 && !jury.leavesMajorities(accused)) {
      peers.values().forEach(peer -> peer.pardon(now));
    }
    peers.forEach((name, peer) -> seen.put(name, peer.symptoms()));
    seen.values().removeIf(Set::isEmpty);
    var answering = Promptness.answering(peers.values(), diagnosis.aside(), now);
    var spared = new TreeSet<>(seen.keySet());
    spared.removeIf(
        name -> copies == StateCopies.NONE || !peer(name).orElseThrow().mayHoldCopies(now));
    opinion = new Opinion(seen, doubted(), diagnosis.aside(), allowsAside, answering, spared);
    watchedClosely = chooseWatched();
  }

  private boolean isStrained(long ofJudges) {
    return switch (copies) {
      case NONE -> false;
      case AT_REST ->
          ofJudges > 0 || peers.values().stream().anyMatch(it -> it.isJoiningOrLeaving(now));
      case MOVING -> true;
    };
  }

  /** The least value that a majority of the judges stays within. This node is one of them. */
  private long ofMostJudges(ToLongFunction<PeerHealth> measure) {
    return jury.judges().stream()
        .map(peers::get)
        .filter(peer -> peer != null && peer.isUp())
        .mapToLong(measure)
        .sorted()
        .skip(jury.majority() - 2L)
        .findFirst()
        .orElse(settings.window());
  }

  /**
   * If only the link between two nodes is bad, neither gets a majority, yet one has to yield. The
   * other judges then side with a judge against another node, and else with the first by name. A
   * judge that doubts several nodes is the likelier cause itself.
   */
  private boolean isDisputed(NodeName node) {
    for (var entry : heard.entrySet()) {
      NodeName judge = entry.getKey();
      Opinion its = entry.getValue().opinion;
      if (its.accuses(node)
          && its.doubted().contains(node)
          && its.doubted().stream().allMatch(it -> it.equals(node) || its.aside().contains(it))
          && !its.of(node).contains(Symptom.BAD_LINK)
          && (!jury.judges().contains(node) || judge.compareTo(node) < 0)
          && peer(judge).filter(it -> !it.isAccused() && lateness(it) == 0).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private Set<NodeName> doubted() {
    return peers.values().stream()
        .filter(peer -> peer.isUp() && lateness(peer) > 2 * norm.lateness())
        .sorted(Comparator.comparing(PeerHealth::isAccused).thenComparingLong(it -> -lateness(it)))
        .limit(DOUBTED_MAX)
        .map(PeerHealth::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<NodeName> chooseWatched() {
    var watched = new TreeSet<>(opinion.doubted());
    heard.values().forEach(it -> watched.addAll(it.opinion.doubted()));
    // A doubted judge keeps quiet: with more traffic, TCP repairs its losses sooner and hides them.
    watched.remove(self);
    // More probes find more losses, so a fair comparison needs as many to the judges.
    if (!diagnosis.sick().keySet().containsAll(watched)) {
      watched.addAll(jury.judges());
    }
    opinion.seen().keySet().stream()
        .filter(opinion::accuses)
        .limit(DOUBTED_MAX)
        .forEach(watched::add);
    watched.removeIf(name -> peer(name).filter(PeerHealth::isUp).isEmpty());
    return watched;
  }

  private long lateness(PeerHealth peer) {
    return peer.lateness(now, peer.limit(norm, now));
  }

  private void probe(PeerHealth peer) {
    probes.send(peer, watchedClosely.contains(peer.name()), opinion, peers.size(), now);
  }

  private void count() {
    heard.keySet().retainAll(jury.judges());
    // A sick node often hears nothing and sees the others dead. That must not end its verdict.
    Optional<Heard> last = heard.values().stream().max(Comparator.comparingLong(Heard::at));
    boolean staysAside = last.filter(it -> it.opinion.aside().contains(self)).isPresent();
    long kept = staysAside ? settings.memory() : settings.window();
    heard.values().removeIf(it -> now - it.at > kept);
    var opinions = new TreeMap<>(Maps.transformValues(heard, Heard::opinion));
    if (isJudge()) {
      opinions.put(self, opinion);
    }
    Diagnosis next = withDead((staysAside ? jury.withAllUp() : jury).count(opinions));
    if (!next.equals(diagnosis)) {
      diagnosis = next;
      effects.add(new HealthEffect.Publish(next));
    }
  }

  private Diagnosis withDead(Diagnosis counted) {
    asideSince.keySet().retainAll(counted.aside());
    var dead = new TreeSet<NodeName>();
    for (NodeName node : counted.aside()) {
      long since = asideSince.computeIfAbsent(node, _ -> now);
      peer(node).filter(it -> it.staysDead(since, now)).ifPresent(_ -> dead.add(node));
    }
    return new Diagnosis(
        counted.sick(), counted.aside(), dead, silentOf(counted.aside()), counted.spared());
  }

  /** Only fresh opinions count, because an unreachable node receives no later ones. */
  private Set<NodeName> silentOf(Set<NodeName> aside) {
    var fresh = new TreeMap<>(Maps.filterValues(heard, it -> now - it.at <= settings.stall()));
    fresh.put(self, new Heard(opinion, now));
    return Promptness.silent(aside, jury, Maps.transformValues(fresh, Heard::opinion));
  }

  private Jury chooseJury() {
    var nodes = new TreeSet<>(peers.keySet());
    nodes.add(self);
    var up = new TreeSet<>(Maps.filterValues(peers, PeerHealth::isUp).keySet());
    up.add(self);
    return Jury.of(settings.voters(), nodes, up);
  }

  private boolean isJudge() {
    return jury.judges().contains(self);
  }

  private Optional<PeerHealth> peer(NodeName name) {
    return Optional.ofNullable(peers.get(name));
  }

  private List<HealthEffect> drain() {
    var drained = List.copyOf(effects);
    effects.clear();
    return drained;
  }
}
