package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.fleet.internal.protocol.Ring;
import io.roster.node.fleet.internal.protocol.Situation;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Which nodes can run which worker types. Only {@link #place} is thread-safe. */
final class FleetView {

  /** How long starts and moves wait for a new member to announce its types. */
  private static final Duration TYPES_TIMEOUT = Duration.ofSeconds(5);

  private final NodeName self;
  private final FleetOptions options;
  private final Map<NodeName, Member> members = new HashMap<>();

  /** A node's types may arrive before gossip reports the node. */
  private final Map<NodeId, Set<String>> typesOf = new HashMap<>();

  private final Map<NodeName, Long> upSinceNanos = new HashMap<>();
  private final Predicate<NodeId> isCutOff;

  /** Members that the store has expelled. */
  private Set<NodeName> cutOff = Set.of();

  private volatile Map<String, Ring> rings = Map.of();

  private boolean isLeaving;
  private long version;
  private long changedNanos;

  /** When a node or type was last added. Removals do not delay starts. */
  private long grownNanos;

  FleetView(Member self, FleetOptions options, Predicate<NodeId> isCutOff, long nowNanos) {
    this.self = self.id().name();
    this.options = options;
    this.isCutOff = isCutOff;
    this.changedNanos = nowNanos;
    this.grownNanos = nowNanos;
    members.put(this.self, self);
  }

  void updateMember(Member member, long nowNanos) {
    NodeName name = member.id().name();
    Member known = members.get(name);
    if (known != null && known.id().incarnation() > member.id().incarnation()) {
      return;
    }
    boolean isNewIncarnation = known == null || !known.id().equals(member.id());
    if (!member.isUp() || isNewIncarnation) {
      upSinceNanos.remove(name);
      if (!name.equals(self)) {
        typesOf.keySet().removeIf(node -> hasEnded(node, member));
      }
    }
    if (member.isUp()) {
      members.put(name, member);
      upSinceNanos.putIfAbsent(name, nowNanos);
    } else {
      members.remove(name);
    }
    updateCutOff(nowNanos);
    boolean isChanged = updateRings() || isNewIncarnation || !member.isUp();
    if (isChanged) {
      changed(member.isUp() && !cutOff.contains(name), nowNanos);
    }
  }

  private static boolean hasEnded(NodeId node, Member latest) {
    return node.equals(latest.id())
        ? !latest.isUp()
        : node.name().equals(latest.id().name()) && node.incarnation() < latest.id().incarnation();
  }

  /** Returns whether the store has expelled any member. */
  boolean updateCutOff(long nowNanos) {
    Set<NodeName> now =
        members.values().stream()
            .filter(member -> member.metadata().arbiterReady() && isCutOff.test(member.id()))
            .map(member -> member.id().name())
            .collect(Collectors.toUnmodifiableSet());
    if (!now.equals(cutOff)) {
      boolean isGrown = !now.containsAll(cutOff);
      cutOff = now;
      if (updateRings()) {
        changed(isGrown, nowNanos);
      }
    }
    return !cutOff.isEmpty();
  }

  boolean isCutOff(NodeId node) {
    return cutOff.contains(node.name()) && idOf(node.name()).equals(Optional.of(node));
  }

  /** Increases when the members or the rings change. */
  long version() {
    return version;
  }

  private void changed(boolean isGrown, long nowNanos) {
    version++;
    changedNanos = nowNanos;
    grownNanos = isGrown ? nowNanos : grownNanos;
  }

  void updateTypes(NodeId node, Set<String> types, long nowNanos) {
    if (!types.equals(typesOf.put(node, types)) && updateRings()) {
      changed(true, nowNanos);
    }
  }

  void leave(long nowNanos) {
    isLeaving = true;
    if (updateRings()) {
      changed(false, nowNanos);
    }
  }

  void stay(long nowNanos) {
    isLeaving = false;
    if (updateRings()) {
      changed(true, nowNanos);
    }
  }

  boolean isLeaving() {
    return isLeaving;
  }

  /** Returns whether any ring has changed. */
  private boolean updateRings() {
    var next = new HashMap<String, Ring>();
    for (Set<String> types : typesOf.values()) {
      types.forEach(type -> next.computeIfAbsent(type, this::ring));
    }
    boolean isChanged = !next.equals(rings);
    rings = next;
    return isChanged;
  }

  private Ring ring(String type) {
    var weights = new HashMap<NodeName, Integer>();
    for (Member member : members.values()) {
      NodeName name = member.id().name();
      boolean leaves = name.equals(self) ? isLeaving : member.metadata().leaving();
      // A node needs the store to open records.
      boolean isReady = member.metadata().arbiterReady() && !cutOff.contains(name) && !leaves;
      if (isReady && typesOf.getOrDefault(member.id(), Set.of()).contains(type)) {
        weights.put(name, member.metadata().weight());
      }
    }
    Ring known = rings.get(type);
    return known == null ? new Ring(weights) : known.withWeights(weights);
  }

  Optional<NodeName> place(String type, ProcessName name) {
    return Optional.ofNullable(rings.get(type)).flatMap(ring -> ring.owner(name));
  }

  String describeRoles() {
    return members.values().stream()
        .sorted(Comparator.comparing(member -> member.id().name()))
        .map(member -> member.id().name() + " " + member.metadata().roles())
        .collect(Collectors.joining(", "));
  }

  Optional<NodeId> idOf(NodeName node) {
    return Optional.ofNullable(members.get(node)).map(Member::id);
  }

  boolean isAlone() {
    return members.keySet().equals(Set.of(self));
  }

  Situation.View snapshot(long nowNanos) {
    boolean areTypesKnown = members.values().stream().allMatch(it -> hasAnnounced(it, nowNanos));
    boolean mayStart = areTypesKnown && nowNanos - grownNanos >= options.startDelay().toNanos();
    boolean mayMove =
        areTypesKnown
            && nowNanos - changedNanos >= options.moveDelay().toNanos()
            && members.containsKey(self)
            && members.values().stream().allMatch(this::allowsMoves);
    return new Situation.View(self, isLeaving, mayStart, mayMove);
  }

  private boolean allowsMoves(Member member) {
    return member.id().name().equals(self)
        ? member.metadata().arbiterReady()
        : member.state() != MemberState.SUSPECT;
  }

  private boolean hasAnnounced(Member member, long nowNanos) {
    NodeName node = member.id().name();
    return node.equals(self)
        || cutOff.contains(node)
        || typesOf.containsKey(member.id())
        || nowNanos - upSinceNanos.getOrDefault(node, nowNanos) > TYPES_TIMEOUT.toNanos();
  }
}
