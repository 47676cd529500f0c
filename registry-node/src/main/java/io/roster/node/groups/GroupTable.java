package io.roster.node.groups;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.groups.wire.GroupChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The members of all groups as one node knows them. Has no clock, thread or socket; not
 * thread-safe.
 */
final class GroupTable {

  /*
   * A node speaks only for its own processes. When a link comes up it sends them all, then every change; when the link
   * ends the peer drops them all. A link loses and repeats nothing while it is up, so no sequence numbers are needed.
   */

  private static final int PIDS_PER_FRAME_MAX = 1_000;

  /** Identifies a group. */
  record GroupId(ProcessName scope, ProcessName group) {}

  /** What the table has its host do. */
  interface Effects {

    /** Sends one frame to each of {@code peers}. */
    void send(Collection<NodeId> peers, List<GroupChange> changes);

    /** The members have changed. */
    void changed(GroupChange change);
  }

  private final NodeId self;
  private final Effects effects;
  private final Set<NodeId> peers = new HashSet<>();

  /** Has no empty group, and no node without members. */
  private final Map<GroupId, Map<NodeId, Multiset<Pid>>> groups = new HashMap<>();

  /** The next frame. */
  private List<GroupChange> unsent = new ArrayList<>();

  private int unsentPids;

  GroupTable(NodeId self, Effects effects) {
    this.self = self;
    this.effects = effects;
  }

  /** A process of this node joins or leaves once. To leave, it must be a member. */
  void change(GroupId key, Pid pid, boolean isLeave) {
    apply(self, new GroupChange(key.scope, key.group, isLeave, List.of(pid)));
    if (!peers.isEmpty()) {
      enqueue(peers, key, pid, isLeave);
    }
  }

  /** Applies a change of {@code node}'s processes. */
  void apply(NodeId node, GroupChange change) {
    var key = new GroupId(change.scope(), change.group());
    var group = groups.computeIfAbsent(key, _ -> new HashMap<>(2));
    var members = group.computeIfAbsent(node, _ -> HashMultiset.create(1));
    for (Pid pid : change.pids()) {
      if (change.isLeave()) {
        members.remove(pid);
      } else {
        members.add(pid);
      }
    }
    if (members.isEmpty()) {
      group.remove(node);
    }
    if (group.isEmpty()) {
      groups.remove(key);
    }
    effects.changed(change);
  }

  void linkUp(NodeId peer) {
    // The full list includes what is unsent, so the new peer must not get that too.
    flush();
    var only = List.of(peer);
    for (GroupId key : groups.keySet()) {
      members(key, self).forEach(pid -> enqueue(only, key, pid, false));
    }
    flushTo(only);
    peers.add(peer);
  }

  void linkDown(NodeId peer) {
    peers.remove(peer);
    for (GroupId key : keys()) {
      var gone = members(key, peer);
      if (!gone.isEmpty()) {
        apply(peer, new GroupChange(key.scope, key.group, true, gone));
      }
    }
  }

  boolean hasUnsent() {
    return unsentPids > 0;
  }

  /** Sends the changes that have gathered. */
  void flush() {
    flushTo(peers);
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
    if (hasUnsent()) {
      effects.send(to, unsent);
      unsent = new ArrayList<>();
      unsentPids = 0;
    }
  }

  List<GroupId> keys() {
    return List.copyOf(groups.keySet());
  }

  /** How often {@code pid} is a member. */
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
    return groups.getOrDefault(key, Map.of()).getOrDefault(node, ImmutableMultiset.of());
  }
}
