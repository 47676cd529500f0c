package io.roster.node.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.net.wire.WireException;
import io.roster.node.groups.GroupMachine.GroupId;
import io.roster.node.groups.wire.GroupChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupMachineTest {

  private static final List<GroupId> GROUPS =
      Stream.of("x", "y").map(ProcessName::new).map(name -> new GroupId(name, name)).toList();

  /** A machine with its local members, the events that a monitor saw, and its frames in flight. */
  private static final class SimNode {
    final NodeId id;
    final GroupMachine machine;
    final Multimap<GroupId, Pid> joined = ArrayListMultimap.create();
    final Multimap<GroupId, Pid> seen = ArrayListMultimap.create();
    final Map<NodeId, Queue<ByteString>> links = new HashMap<>();

    SimNode(int number) {
      id = new NodeId(new NodeName("n" + number), 1);
      machine = new GroupMachine(id, _ -> false);
    }

    void handle(GroupMachine.Input input) {
      machine.handle(input, 0).forEach(this::perform);
    }

    void flush() {
      if (machine.wakeNanos() != Machine.NEVER) {
        machine.tick(0).forEach(this::perform);
      }
    }

    void perform(GroupMachine.Effect effect) {
      switch (effect) {
        case GroupMachine.Send(var peers, var changes) ->
            peers.forEach(peer -> frames(peer).add(GroupChange.encode(changes)));
        case GroupMachine.Notify(var change, _) -> changed(change);
      }
    }

    void changed(GroupChange change) {
      var group = new GroupId(change.scope(), change.group());
      for (Pid pid : change.pids()) {
        assertThat(change.isLeave() ? seen.remove(group, pid) : seen.put(group, pid)).isTrue();
      }
    }

    Queue<ByteString> frames(NodeId peer) {
      return links.getOrDefault(peer, new ArrayDeque<>());
    }

    void toggleLink(SimNode peer) {
      if (links.remove(peer.id) != null) {
        handle(new GroupMachine.LinkDown(peer.id));
      } else {
        links.put(peer.id, new ArrayDeque<>());
        handle(new GroupMachine.LinkUp(peer.id));
      }
    }

    void deliver(SimNode to, int count) throws WireException {
      for (int i = 0; i < count && !frames(to.id).isEmpty(); i++) {
        to.handle(new GroupMachine.Received(id, GroupChange.decode(id, frames(to.id).remove())));
      }
    }

    void change(GroupId group, int serial, boolean isLeave) {
      var pid = new Pid(id, serial);
      if (isLeave ? joined.remove(group, pid) : joined.put(group, pid)) {
        handle(new GroupMachine.Local(group, pid, isLeave));
      }
    }
  }

  @Test
  void link_failures_neither_lose_nor_duplicate_joins_and_leaves() throws WireException {
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      var nodes = IntStream.range(0, 4).mapToObj(SimNode::new).toList();
      for (int step = 0; step < 300; step++) {
        int first = random.nextInt(4);
        var one = nodes.get(first);
        var other = nodes.get((first + 1 + random.nextInt(3)) % 4);
        switch (random.nextInt(8)) {
          case 0 -> {
            one.toggleLink(other);
            other.toggleLink(one);
          }
          case 1 -> one.flush();
          case 2, 3 -> one.deliver(other, 1);
          default ->
              one.change(GROUPS.get(random.nextInt(2)), random.nextInt(3), random.nextBoolean());
        }
      }
      assertAgreement(nodes, "seed " + seed);
    }
  }

  @Test
  void a_large_group_is_sent_in_several_frames() throws WireException {
    var one = new SimNode(1);
    var other = new SimNode(2);
    IntStream.range(0, 2_500).forEach(serial -> one.change(GROUPS.getFirst(), serial, false));

    one.toggleLink(other);
    other.toggleLink(one);

    assertThat(one.frames(other.id)).hasSize(3);
    assertAgreement(List.of(one, other), "large");
  }

  @Test
  void all_pages_of_a_group_visit_each_member_once() {
    var visits = new AtomicInteger();
    var machine = new GroupMachine(new SimNode(0).id, _ -> visits.incrementAndGet() < 0);
    GroupId group = GROUPS.getFirst();
    var all = new ArrayList<Pid>();
    for (int node = 3; node > 0; node--) {
      NodeId id = new SimNode(node).id;
      List<Pid> pids = IntStream.range(0, 500).mapToObj(it -> new Pid(id, 500 - it)).toList();
      var join = new GroupChange(group.scope(), group.group(), false, pids);
      machine.handle(new GroupMachine.Received(id, List.of(join, join)), 0);
      all.addAll(pids);
      all.addAll(pids);
    }
    visits.set(0);

    var listed = new ArrayList<Pid>(machine.membersAfter(group, Optional.empty(), 7));
    for (int size = 0; size < listed.size(); ) {
      size = listed.size();
      listed.addAll(machine.membersAfter(group, Optional.of(listed.getLast()), 7));
    }

    assertThat(listed).isEqualTo(all.stream().sorted().toList());
    assertThat(visits).hasValue(1_500);
  }

  @Test
  void the_next_group_is_found_without_visiting_the_others_and_is_never_one_of_exited_members() {
    var visited = new ArrayList<Long>();
    NodeId self = new SimNode(0).id;
    var exited = new HashSet<Long>();
    var machine =
        new GroupMachine(self, it -> visited.add(it.serial()) && exited.contains(it.serial()));
    for (int i = 1_000; i < 2_000; i++) {
      var key = new GroupId(new ProcessName("s" + i / 10), new ProcessName("g" + i));
      machine.handle(new GroupMachine.Local(key, new Pid(self, i), false), 0);
    }
    exited.add(1_505L);
    visited.clear();

    assertThat(machine.scopeFrom("s15")).hasValue("s150");
    assertThat(machine.groupFrom(new ProcessName("s150"), "g1505")).hasValue("g1506");
    assertThat(visited).containsExactly(1_500L, 1_505L, 1_506L);
  }

  private static void assertAgreement(List<SimNode> nodes, String run) throws WireException {
    for (var node : nodes) {
      Multimap<GroupId, Pid> expected = ArrayListMultimap.create(node.joined);
      for (var peer : nodes) {
        if (peer.links.containsKey(node.id)) {
          peer.flush();
          peer.deliver(node, Integer.MAX_VALUE);
          expected.putAll(peer.joined);
        }
      }
      assertThat(node.machine.keys()).as(run).hasSameElementsAs(expected.keySet());
      for (var group : GROUPS) {
        assertThat(node.machine.members(group))
            .as(run)
            .containsExactlyInAnyOrderElementsOf(expected.get(group))
            .containsExactlyInAnyOrderElementsOf(node.seen.get(group));
      }
    }
  }
}
