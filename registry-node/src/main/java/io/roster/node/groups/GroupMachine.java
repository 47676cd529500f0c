package io.roster.node.groups;

import static com.google.common.collect.BoundType.OPEN;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import com.google.common.collect.SortedMultiset;
import com.google.common.collect.TreeMultiset;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.node.groups.internal.GroupSize;
import io.roster.node.groups.wire.GroupChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One node's view of all groups.
 *
 * <p>A node reports only its own processes: all of them when a link comes up, then each change. The
 * peer removes them when the link goes down. A link neither loses nor repeats frames, so there are
 * no sequence numbers.
 */
final class GroupMachine implements Machine<GroupMachine.Input, GroupMachine.Effect> {

  private static final int PIDS_PER_FRAME_MAX = 1_000;

  /**
   * A single change is sent immediately. In a burst, the changes of this interval share a frame.
   */
  private static final long FLUSH_INTERVAL_NANOS = 1_000_000;

  /** The heap of one node's part of a group, without the names, and of one member. */
  private static final int GROUP_BYTES = 480;

  static final int MEMBER_BYTES = 120;

  private static final Comparator<Pid> BY_SERIAL = Comparator.comparingLong(Pid::serial);

  record GroupId(ProcessName scope, ProcessName group) {}

  sealed interface Input {}

  /** A local process joins or leaves once. To leave, it must be a member. */
  record Local(GroupId key, Pid pid, boolean isLeave) implements Input {}

  record Received(NodeId peer, List<GroupChange> changes) implements Input {}

  record LinkUp(NodeId peer) implements Input {}

  record LinkDown(NodeId peer) implements Input {}

  sealed interface Effect {}

  record Send(List<NodeId> peers, List<GroupChange> changes) implements Effect {}

  record Notify(GroupChange change, long addedBytes) implements Effect {}

  private final NodeId self;
  private final Predicate<Pid> hasExited;
  private final Set<NodeId> peers = new HashSet<>();

  /** Contains no empty group and no node without members. */
  private final Map<GroupId, Map<NodeId, SortedMultiset<Pid>>> groups = new HashMap<>();

  /** The names of {@link #groups} by scope. Only a group's first join and last leave change it. */
  private final NavigableMap<String, NavigableSet<String>> sorted = new TreeMap<>();

  private List<Effect> effects = new ArrayList<>();
  private List<GroupChange> unsent = new ArrayList<>();
  private int unsentPids;
  private long nextFlushNanos = Long.MIN_VALUE;

  /** {@code hasExited} tells whether a link or monitor has reported a process's exit. */
  GroupMachine(NodeId self, Predicate<Pid> hasExited) {
    this.self = self;
    this.hasExited = hasExited;
  }

  @Override
  public List<Effect> handle(Input input, long nowNanos) {
    effects = new ArrayList<>(2);
    switch (input) {
      case Local(var key, var pid, boolean isLeave) -> {
        apply(self, new GroupChange(key.scope, key.group, isLeave, List.of(pid)));
        if (!peers.isEmpty()) {
          enqueue(peers, key, pid, isLeave);
        }
      }
      case Received(var peer, var changes) -> changes.forEach(change -> apply(peer, change));
      case LinkUp(var peer) -> linkUp(peer);
      case LinkDown(var peer) -> linkDown(peer);
    }
    return effects;
  }

  @Override
  public List<Effect> tick(long nowNanos) {
    effects = new ArrayList<>(1);
    nextFlushNanos = nowNanos + FLUSH_INTERVAL_NANOS;
    flushTo(peers);
    return effects;
  }

  @Override
  public long wakeNanos() {
    return unsentPids > 0 ? nextFlushNanos : NEVER;
  }

  private void apply(NodeId node, GroupChange change) {
    var key = new GroupId(change.scope(), change.group());
    var group = groups.computeIfAbsent(key, _ -> new HashMap<>(2));
    if (group.isEmpty()) {
      sorted.computeIfAbsent(key.scope.value(), _ -> new TreeSet<>()).add(key.group.value());
    }
    var members = group.computeIfAbsent(node, _ -> TreeMultiset.create(BY_SERIAL));
    long before = bytes(key, members);
    var changed = new ArrayList<Pid>(change.pids().size());
    for (Pid pid : change.pids()) {
      if (change.isLeave() ? members.remove(pid) : !hasExited.test(pid) && members.add(pid)) {
        changed.add(pid);
      }
    }
    if (members.isEmpty()) {
      group.remove(node);
    }
    if (group.isEmpty()) {
      groups.remove(key);
      sorted.computeIfPresent(
          key.scope.value(),
          (_, names) -> names.remove(key.group.value()) && names.isEmpty() ? null : names);
    }
    if (!changed.isEmpty()) {
      var actual = new GroupChange(key.scope, key.group, change.isLeave(), changed);
      effects.add(new Notify(actual, bytes(key, members) - before));
    }
  }

  /** A repeated join takes a reference in each list of the members. */
  private static long bytes(GroupId key, Multiset<Pid> members) {
    long names = 2L * (key.scope.value().length() + key.group.value().length());
    return members.isEmpty()
        ? 0
        : GROUP_BYTES
            + names
            + (long) MEMBER_BYTES * members.elementSet().size()
            + (long) Long.BYTES * members.size();
  }

  private void linkUp(NodeId peer) {
    // The full list includes the unsent changes, so send those to the other peers first.
    flushTo(peers);
    var only = List.of(peer);
    for (GroupId key : groups.keySet()) {
      members(key, self).forEach(pid -> enqueue(only, key, pid, false));
    }
    flushTo(only);
    peers.add(peer);
  }

  private void linkDown(NodeId peer) {
    peers.remove(peer);
    for (GroupId key : keys()) {
      var gone = members(key, peer);
      if (!gone.isEmpty()) {
        apply(peer, new GroupChange(key.scope, key.group, true, gone));
      }
    }
  }

  private void enqueue(Collection<NodeId> to, GroupId key, Pid pid, boolean isLeave) {
    var last = unsent.isEmpty() ? null : unsent.getLast();
    if (last == null
        || last.isLeave() != isLeave
        || !key.equals(new GroupId(last.scope(), last.group()))) {
      unsent.add(new GroupChange(key.scope, key.group, isLeave, new ArrayList<>()));
    }
    unsent.getLast().pids().add(pid);
    if (++unsentPids == PIDS_PER_FRAME_MAX) {
      flushTo(to);
    }
  }

  private void flushTo(Collection<NodeId> to) {
    if (unsentPids > 0) {
      effects.add(new Send(List.copyOf(to), unsent));
      unsent = new ArrayList<>();
      unsentPids = 0;
    }
  }

  List<GroupId> keys() {
    return List.copyOf(groups.keySet());
  }

  List<GroupId> keys(ProcessName scope) {
    return namesIn(scope).stream().map(it -> new GroupId(scope, new ProcessName(it))).toList();
  }

  private NavigableSet<String> namesIn(ProcessName scope) {
    return sorted.getOrDefault(scope.value(), Collections.emptyNavigableSet());
  }

  /** The first scope with a {@linkplain #groupFrom live group} that is not below {@code first}. */
  Optional<String> scopeFrom(String first) {
    String scope = sorted.ceilingKey(first);
    while (scope != null && groupFrom(new ProcessName(scope), "").isEmpty()) {
      scope = sorted.higherKey(scope);
    }
    return Optional.ofNullable(scope);
  }

  /** The first group not below {@code first} with a member that is not known to have exited. */
  Optional<String> groupFrom(ProcessName scope, String first) {
    NavigableSet<String> names = namesIn(scope);
    String group = names.ceiling(first);
    while (group != null && !isLive(new GroupId(scope, new ProcessName(group)))) {
      group = names.higher(group);
    }
    return Optional.ofNullable(group);
  }

  private boolean isLive(GroupId key) {
    return Iterables.any(
        Iterables.concat(groups.getOrDefault(key, Map.of()).values()), it -> !hasExited.test(it));
  }

  /** The counts include a member that has exited until its leave arrives. */
  GroupSize size(GroupId key) {
    int all = groups.getOrDefault(key, Map.of()).values().stream().mapToInt(Multiset::size).sum();
    return new GroupSize(key.scope.value(), key.group.value(), all, of(key, self).size());
  }

  /** See {@link Groups#membersAfter}. */
  List<Pid> membersAfter(GroupId key, Optional<Pid> after, int limit) {
    var page = new ArrayList<Pid>();
    for (var ofNode : new TreeMap<>(groups.getOrDefault(key, Map.of())).entrySet()) {
      int order = after.map(it -> ofNode.getKey().compareTo(it.node())).orElse(1);
      if (order < 0) {
        continue;
      }
      SortedMultiset<Pid> all = ofNode.getValue();
      for (var it : (order > 0 ? all : all.tailMultiset(after.orElseThrow(), OPEN)).entrySet()) {
        if (page.size() >= limit) {
          return page;
        }
        if (!hasExited.test(it.getElement())) {
          page.addAll(Collections.nCopies(it.getCount(), it.getElement()));
        }
      }
    }
    return page;
  }

  /** How many times {@code pid} has joined. */
  int count(GroupId key, Pid pid) {
    return of(key, pid.node()).count(pid);
  }

  List<Pid> members(GroupId key) {
    var all = new ArrayList<Pid>();
    groups.getOrDefault(key, Map.of()).values().forEach(all::addAll);
    return Collections.unmodifiableList(all);
  }

  List<Pid> members(GroupId key, NodeId node) {
    return List.copyOf(of(key, node));
  }

  private Multiset<Pid> of(GroupId key, NodeId node) {
    Multiset<Pid> members = groups.getOrDefault(key, Map.of()).get(node);
    return members == null ? ImmutableMultiset.of() : members;
  }
}
