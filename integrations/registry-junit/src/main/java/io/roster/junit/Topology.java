package io.roster.junit;

import static java.util.stream.Collectors.joining;

import io.roster.core.identity.NodeName;
import io.roster.junit.TestNode.State;
import io.roster.net.membership.MemberState;
import io.roster.net.nodes.Nodes;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Which nodes reach each other. Thread-safe. Each change is one task of the loop, which updates
 * stores, members and links together.
 */
final class Topology implements AutoCloseable {

  private final ClusterLoop loop;
  private final LoopbackNetwork network = new LoopbackNetwork();
  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

  Topology(ClusterLoop loop) {
    this.loop = loop;
  }

  /** The running and paused nodes, oldest first. */
  List<TestNode> nodes() {
    return List.copyOf(nodes);
  }

  /** The side that new nodes join. States are lost if no node is left. */
  Side firstSide() {
    return nodes.stream().findFirst().map(node -> node.stores.side).orElseGet(Side::new);
  }

  Transport transportOf(TestNode node) {
    return network.join(node.id, node.inbox, _ -> false);
  }

  Nodes.Network networkOf(TestNode node) {
    return new Nodes.Network() {
      @Override
      public Optional<NodeName> meet(InetSocketAddress address) {
        return Optional.empty();
      }

      @Override
      public boolean disconnect(NodeName peer) {
        if (nodes.stream()
            .noneMatch(it -> it != node && it.name().equals(peer) && node.reaches(it))) {
          return false;
        }
        network.cut(node.name(), peer);
        loop.execute(Topology.this::update);
        return true;
      }
    };
  }

  void add(TestNode node) {
    change(() -> nodes.add(node));
  }

  /** Also accepts a node that has a transport but was never added. */
  void remove(TestNode node, State state) {
    change(
        () -> {
          node.inbox.close();
          node.state = state;
          nodes.remove(node);
          node.clientPort.disconnectAll("the node has stopped");
          if (state == State.LEFT) {
            nodes.stream()
                .filter(TestNode::isRunning)
                .forEach(other -> other.view.lose(node.name(), MemberState.LEFT));
          }
          updateViews();
          network.leave(node.name());
        });
  }

  void pause(TestNode node) {
    change(
        () -> {
          node.state = State.PAUSED;
          node.inbox.hold();
          node.suspendProcesses();
          node.clientPort.disconnectAll("the node is paused");
        });
  }

  /** The node first continues with its old view, and then learns what has happened. */
  void resume(TestNode node) {
    change(
        () -> {
          node.state = State.RUNNING;
          node.resumeProcesses();
          node.inbox.release();
          node.stores.reportRepair();
        });
  }

  /** The nodes must be on one side. */
  void split(List<TestNode> separated) {
    change(
        () -> {
          Side side = separated.getFirst().stores.side.split();
          separated.forEach(node -> node.stores.side = side);
        });
  }

  void heal() {
    change(
        () -> {
          List<Side> sides = nodes.stream().map(node -> node.stores.side).toList();
          Side largest =
              sides.stream()
                  .max(Comparator.comparingInt(side -> Collections.frequency(sides, side)))
                  .orElseGet(Side::new);
          var merged = new HashSet<>(Set.of(largest));
          for (TestNode node : nodes) {
            if (merged.add(node.stores.side)) {
              largest.merge(node.stores.side, node.name());
            }
            if (!node.stores.side.equals(largest)) {
              node.stores.merges.incrementAndGet();
            }
            node.stores.side = largest;
          }
          update();
          nodes.forEach(node -> node.stores.reportRepair());
        });
  }

  private void change(Runnable change) {
    loop.executeAndWait(
        () -> {
          change.run();
          update();
        });
  }

  /**
   * Call it on the loop. Members change before links, so that the names of a failed node are free
   * when its monitors fire.
   */
  void update() {
    updateViews();
    for (TestNode node : nodes) {
      for (TestNode other : nodes) {
        if (node.reaches(other)) {
          network.link(node.name(), other.name());
        } else {
          network.cut(node.name(), other.name());
        }
      }
    }
  }

  /** A paused node keeps its view. */
  private void updateViews() {
    for (TestNode node : nodes.stream().filter(TestNode::isRunning).toList()) {
      List<TestNode> reached = nodes.stream().filter(node::reaches).toList();
      node.view.members().stream()
          .filter(member -> reached.stream().noneMatch(it -> it.id.equals(member.id())))
          .forEach(member -> node.view.lose(member.id().name(), MemberState.DEAD));
      reached.forEach(other -> node.view.see(other.view.self()));
    }
  }

  @Override
  public void close() {
    network.close();
  }

  @Override
  public String toString() {
    var sides = new LinkedHashMap<Side, StringJoiner>();
    for (TestNode node : nodes) {
      sides
          .computeIfAbsent(node.stores.side, _ -> new StringJoiner(", "))
          .add(node.name() + (node.isRunning() ? "" : " (paused)"));
    }
    return sides.values().stream().map(String::valueOf).collect(joining(" | ", "[", "]"));
  }
}
