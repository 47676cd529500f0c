package io.roster.testkit.quorum;

import io.roster.core.machine.Host;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.turns.LineEffect;
import io.roster.node.names.internal.turns.LineInput;
import io.roster.node.names.internal.turns.LineTable;
import io.roster.node.names.internal.turns.WaitingLines;
import io.roster.node.names.wire.NamesCodec;
import java.util.function.IntSupplier;

/** The host of one simulated node's {@link WaitingLines}. */
final class SimLines {
  final LineTable table;
  final Host<LineInput, LineEffect> host;
  int turns;
  private final SimCluster cluster;
  private final SimQuorumNode node;

  SimLines(SimCluster cluster, SimQuorumNode node, DriftingScheduler namesThread) {
    this.cluster = cluster;
    this.node = node;
    table = new LineTable(name -> node.table.table().claim(name.value()).map(Claim::owner));
    host = new Host<>(new WaitingLines(node.id, table), namesThread, this::perform);
  }

  private void perform(LineEffect effect) {
    switch (effect) {
      case LineEffect.Turn(long id) -> {
        turns++;
        node.clients.send(new ClientLeaseInput.Turn(id));
      }
      case LineEffect.Send(var peers, var news) -> {
        var input = new LineInput.Received(node.id, news);
        IntSupplier bytes = () -> NamesCodec.encode(news).size();
        peers.forEach(to -> cluster.send(node, to, bytes, peer -> peer.lines.host.send(input)));
      }
    }
  }
}
