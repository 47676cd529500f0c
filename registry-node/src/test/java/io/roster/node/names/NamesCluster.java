package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.Membership;
import io.roster.net.transport.Transport;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.names.internal.engine.TableEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Nodes with real processes and names on an {@link InMemoryCluster}. */
public final class NamesCluster implements AutoCloseable {

  private final InMemoryCluster cluster = new InMemoryCluster();
  private final Function<InMemoryCluster.Node, NameStore> stores;
  private final NamesOptions options;
  private final List<NamesNode> nodes = new ArrayList<>();

  public NamesCluster(NamesOptions options, Function<InMemoryCluster.Node, NameStore> stores) {
    this.options = options;
    this.stores = stores;
  }

  public record NamesNode(InMemoryCluster.Node node, ProcessSystem system, GlobalNames names) {

    /** Spawns an idle process. */
    public Pid spawn() {
      return system.spawn(
          self -> {
            while (true) {
              self.receive();
            }
          });
    }

    /** Kills a process and waits for its exit. */
    public void kill(Pid pid) {
      system.exit(pid, ExitReason.killed());
      system.awaitExit(pid, Duration.ofSeconds(10));
    }
  }

  /** Starts the names of a node without voters. */
  public static GlobalNames startNames(
      ProcessSystem system,
      Transport transport,
      Membership membership,
      NameStore store,
      NamesOptions options) {
    var context = new NamesContext(system, transport, membership, options.resolver());
    var table = new TableEngine(context, store);
    GlobalNames names = GlobalNames.start(context, table, table, options);
    context.part.execute(table::run);
    return names;
  }

  public NamesNode start(String name) {
    var node = cluster.start(name, 1);
    var system = ProcessSystem.builder(node.id()).build();
    var names =
        startNames(system, node.transport(), node.membership(), stores.apply(node), options);
    var started = new NamesNode(node, system, names);
    nodes.add(started);
    cluster.awaitDelivery();
    return started;
  }

  public List<NamesNode> nodes() {
    return List.copyOf(nodes);
  }

  public void split(NamesNode... side) {
    cluster.split(List.of(side).stream().map(NamesNode::node).toList());
  }

  public void heal() {
    cluster.heal();
  }

  /** Declares the node dead but keeps its links. */
  public void declareDead(NamesNode node) {
    cluster.declareDead(node.node());
  }

  public void crash(NamesNode node) {
    nodes.remove(node);
    node.names().close();
    cluster.crash(node.node());
    node.system().close();
  }

  /** Whether a lookup gives the same result on all nodes. */
  public boolean agreeOn(ProcessName name) {
    return nodes.stream().map(node -> node.names().whereis(name)).distinct().count() == 1;
  }

  @Override
  public void close() {
    for (var node : nodes) {
      node.names().close();
      node.system().close();
    }
    cluster.close();
  }
}
