package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.fleet.internal.protocol.Placement;
import io.roster.node.fleet.internal.protocol.RingMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Who could run what, as this node sees it. Confined to the fleet's thread, but for {@link #place}.
 */
final class FleetView {

  /** How long a member that is up may keep quiet about its types before it is not waited for. */
  private static final Duration QUIET_MAX = Duration.ofSeconds(5);

  private final NodeName self;
  private final FleetOptions options;
  private final Map<NodeName, Member> members = new HashMap<>();
  private final Map<NodeName, Set<String>> typesOf = new HashMap<>();
  private final Map<NodeName, Long> upSinceNanos = new HashMap<>();
  private final Predicate<NodeId> isCutOff;

  /** Members that the store has expelled: what runs there can store nothing. */
  private Set<NodeName> cutOff = Set.of();

  /** Replaced as a whole, for readers on other threads. */
  private volatile Map<String, Placement> placements = Map.of();

  private boolean isLeaving;
  private long changes;
  private long changedNanos;

  /** When something was last added: what is missing since somebody left need not wait. */
  private long grownNanos;

  /**
   * A view with this node alone.
   *
   * @param isCutOff see {@link io.roster.node.fleet.internal.record.RecordStore#isCutOff}
   */
  FleetView(Member self, FleetOptions options, Predicate<NodeId> isCutOff, long nowNanos) {
    this.self = self.id().name();
    this.options = options;
    this.isCutOff = isCutOff;
    this.changedNanos = nowNanos;
    this.grownNanos = nowNanos;
    members.put(this.self, self);
  }

  /** Takes in what is known of a member. */
  void member(Member member, long nowNanos) {
    NodeName name = member.id().name();
    Member known = members.get(name);
    if (known != null && known.id().incarnation() > member.id().incarnation()) {
      return;
    }
    boolean isNewStart = known == null || !known.id().equals(member.id());
    if (!member.isUp() || isNewStart) {
      upSinceNanos.remove(name);
      if (!name.equals(self)) {
        typesOf.remove(name);
      }
    }
    if (member.isUp()) {
      members.put(name, member);
      upSinceNanos.putIfAbsent(name, nowNanos);
    } else {
      members.remove(name);
    }
    store(nowNanos);
    boolean isChanged = recompute() || isNewStart || !member.isUp();
    if (isChanged) {
      changed(member.isUp() && !cutOff.contains(name), nowNanos);
    }
  }

  /** Takes in which members the store has expelled; returns whether there are any. */
  boolean store(long nowNanos) {
    Set<NodeName> now =
        members.values().stream()
            .filter(member -> member.metadata().arbiterReady() && isCutOff.test(member.id()))
            .map(member -> member.id().name())
            .collect(Collectors.toUnmodifiableSet());
    if (!now.equals(cutOff)) {
      boolean isGrown = !now.containsAll(cutOff);
      cutOff = now;
      if (recompute()) {
        changed(isGrown, nowNanos);
      }
    }
    return !cutOff.isEmpty();
  }

  /** Whether the store has expelled this start of a node, as of the last look. */
  boolean isCutOff(NodeId node) {
    return cutOff.contains(node.name()) && start(node.name()).equals(Optional.of(node));
  }

  /** How often it has changed where workers belong, or who is up. */
  long changes() {
    return changes;
  }

  private void changed(boolean isGrown, long nowNanos) {
    changes++;
    changedNanos = nowNanos;
    grownNanos = isGrown ? nowNanos : grownNanos;
  }

  /** Takes in which types a node can run. */
  void types(NodeName node, Set<String> types, long nowNanos) {
    if (!types.equals(typesOf.put(node, types)) && recompute()) {
      changed(true, nowNanos);
    }
  }

  /** From now on nothing belongs here. */
  void leave(long nowNanos) {
    isLeaving = true;
    if (recompute()) {
      changed(false, nowNanos);
    }
  }

  boolean isLeaving() {
    return isLeaving;
  }

  /** Returns whether any worker belongs elsewhere now. */
  private boolean recompute() {
    var next = new HashMap<String, Placement>();
    typesOf.values().stream()
        .flatMap(Set::stream)
        .distinct()
        .forEach(
            type ->
                next.put(
                    type,
                    placements
                        .getOrDefault(type, Placement.initial())
                        .withMembers(candidates(type))));
    boolean isSame =
        next.keySet().equals(placements.keySet())
            && next.entrySet().stream().allMatch(e -> e.getValue() == placements.get(e.getKey()));
    if (!isSame) {
      placements = Map.copyOf(next);
    }
    return !isSame;
  }

  private List<RingMember> candidates(String type) {
    var candidates = new ArrayList<RingMember>();
    for (Member member : members.values()) {
      NodeName name = member.id().name();
      boolean goes = name.equals(self) ? isLeaving : member.metadata().leaving();
      // Without its part of the store a node could not open a record.
      boolean isReady = member.metadata().arbiterReady() && !cutOff.contains(name) && !goes;
      if (isReady && typesOf.getOrDefault(name, Set.of()).contains(type)) {
        int weight = Math.clamp(member.metadata().weight(), 0, RingMember.WEIGHT_MAX);
        candidates.add(new RingMember(name, weight));
      }
    }
    return candidates;
  }

  /** The node that a worker belongs on. Any thread may ask. */
  Optional<NodeName> place(String type, ProcessName name) {
    return Optional.ofNullable(placements.get(type)).flatMap(p -> p.owner(name));
  }

  /** The nodes that are up, with their roles, for people. */
  String rolesOfNodes() {
    return members.values().stream()
        .sorted(Comparator.comparing(member -> member.id().name()))
        .map(member -> member.id().name() + " " + member.metadata().roles())
        .collect(Collectors.joining(", "));
  }

  /** The present start of a node that is up. */
  Optional<NodeId> start(NodeName node) {
    return Optional.ofNullable(members.get(node)).map(Member::id);
  }

  /** Whether no other node is up. */
  boolean isAlone() {
    return members.keySet().equals(Set.of(self));
  }

  /** Whether missing workers may be started. */
  boolean mayStart(long nowNanos) {
    return nowNanos - grownNanos >= options.settling().start().toNanos()
        && members.keySet().stream().allMatch(node -> isHeard(node, nowNanos));
  }

  /** Whether workers may be moved. */
  boolean mayMove(long nowNanos) {
    return nowNanos - changedNanos >= options.settling().move().toNanos()
        && isReady(self)
        && members.entrySet().stream()
            .allMatch(e -> e.getKey().equals(self) || e.getValue().state() != MemberState.SUSPECT)
        && members.keySet().stream().allMatch(node -> isHeard(node, nowNanos));
  }

  private boolean isReady(NodeName node) {
    Member known = members.get(node);
    return known != null && known.metadata().arbiterReady();
  }

  /** Whether a node has told its types, or has had the time to. */
  private boolean isHeard(NodeName node, long nowNanos) {
    return node.equals(self)
        || cutOff.contains(node)
        || typesOf.containsKey(node)
        || nowNanos - upSinceNanos.getOrDefault(node, nowNanos) > QUIET_MAX.toNanos();
  }
}
