package io.roster.bench.remote;

import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Workload;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessBody;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rpc, groups and topics on three nodes. */
record ToolboxWorkloads(RosterNode node, NodeName remote) {

  private static final int CALLS_OF_ONE = 20_000;
  private static final int CALLS_OF_ALL = 100_000;
  private static final int MEMBERS = 10_000;
  private static final int PUBLICATIONS = 50;

  List<Workload> workloads(Peer beam) {
    return List.of(
        Workload.rate("rpc, 1 client", effort -> rpc(effort, 1, CALLS_OF_ONE))
            .versus(beam, "remote_rpc_1", 1.5),
        Workload.rate("rpc, 100 clients", effort -> rpc(effort, 100, CALLS_OF_ALL))
            .versus(beam, "remote_rpc_100", 1.5),
        Workload.rate("join and leave a group, until all nodes know", this::joins)
            .versus(beam, "remote_join", 5),
        Workload.rate("publish to 10,000 subscribers on three nodes", this::publications)
            .versus(beam, "remote_publish", 3));
  }

  private Rounds rpc(Effort effort, int clients, int full) throws Exception {
    int calls = effort.count(full, clients);
    ProcessBody client =
        _ -> {
          for (long i = 0; i < calls / clients; i++) {
            node.rpc().call(remote, BenchModule.ECHO, i, Harness.TIMEOUT).orElseThrow();
          }
        };
    return effort.perSecond(
        calls, () -> Harness.runAll(node.system(), Collections.nCopies(clients, client)));
  }

  /** Uses groups of ten, because Erlang's pg copies the group on each join. */
  private Rounds joins(Effort effort) throws Exception {
    var members =
        Stream.generate(() -> Harness.idle(node.system()))
            .limit(effort.count(MEMBERS, 10))
            .toList();
    try {
      return effort.perSecond(
          members.size(),
          () ->
              Harness.run(
                  node.system(),
                  _ -> {
                    change(members, node.groups()::join, 10);
                    change(members, node.groups()::leave, 0);
                  }));
    } finally {
      stop(members);
    }
  }

  private void change(List<Pid> members, BiConsumer<String, Pid> change, int expected) {
    String group = "";
    for (int i = 0; i < members.size(); i++) {
      group = "group-" + i / 10;
      change.accept(group, members.get(i));
    }
    for (NodeId peer : node.nodes().list()) {
      while (node.rpc().call(peer.name(), BenchModule.MEMBERS, group, Harness.TIMEOUT).orElseThrow()
          != expected) {
        Thread.onSpinWait();
      }
    }
  }

  private Rounds publications(Effort effort) throws Exception {
    var nodes =
        Stream.concat(Stream.of(node.id()), node.nodes().list().stream())
            .map(NodeId::name)
            .toList();
    var subscribers =
        IntStream.range(0, effort.count(MEMBERS))
            .mapToObj(
                i ->
                    node.rpc()
                        .start(
                            nodes.get(i % nodes.size()),
                            BenchModule.SUBSCRIBER,
                            "news",
                            Harness.TIMEOUT)
                        .orElseThrow())
            .toList();
    ProcessBody publisher =
        self -> {
          for (int i = 1; i < PUBLICATIONS; i++) {
            node.topics().publish("news", i);
          }
          node.topics().publish("news", self.pid());
          subscribers.forEach(_ -> self.receive());
        };
    try {
      return effort.perSecond(PUBLICATIONS, () -> Harness.run(node.system(), publisher));
    } finally {
      stop(subscribers);
    }
  }

  private void stop(List<Pid> processes) {
    processes.forEach(pid -> node.system().exit(pid, ExitReason.shutdown()));
  }
}
