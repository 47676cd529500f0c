package io.roster.node.fleet.internal.host.cluster;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.host.GuestLane;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.host.report.NameReports;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes each {@link ShardTraffic} to the part that it is for. Thread-safe. */
public record TrafficReceiver(
    WorkingSide side,
    ShardNode node,
    BiConsumer<NodeId, GuestMessage> onGuestMessage,
    GuestLane guestLane,
    ShardLoop loop,
    Envelopes envelopes,
    NameReports names,
    Declarations starts,
    ShardAddresses addresses,
    Freeze freeze,
    Consumer<ShardTraffic.DueIds> onDue) {

  /** Takes a message of any node, including this one. */
  public void onTraffic(NodeId from, ShardTraffic traffic) {
    switch (traffic) {
      case ShardTraffic.Letter letter -> envelopes.onLetter(from, letter);
      case ShardTraffic.Returned(var letter, boolean wasHandled) ->
          envelopes.inOrder(from, letter.shard(), () -> envelopes.onReturned(letter, wasHandled));
      case ShardTraffic.Refusal refusal -> envelopes.onRefusal(refusal);
      case ShardTraffic.Marker marker ->
          envelopes.inOrder(
              from, marker.ownership().shard(), () -> envelopes.onMarker(from, marker));
      case ShardTraffic.Names(boolean isFirst, boolean isLast, var updates) -> {
        // Not on the part: a reply may follow, and its receiver may look the name up.
        names.table.onReport(from, isFirst, isLast, heeded(from, updates));
        names.table.announceEvents();
      }
      case ShardTraffic.FirstStart start -> loop.execute(() -> starts.onFirstStart(from, start));
      case ShardTraffic.StartFailed failed -> loop.execute(() -> starts.onStartFailed(failed));
      case ShardTraffic.NewKept(var worker) ->
          addresses.activationOf(worker).ifPresent(Activation::load);
      case ShardTraffic.DueIds _ when !from.equals(loop.self()) && !side.heeds(from) -> {}
      case ShardTraffic.DueIds due -> loop.execute(() -> onDueIds(from, due));
      case ShardTraffic.Frozen frozen -> freeze.onFrozen(from, frozen);
      case ShardTraffic.Piece piece ->
          guestLane.onPiece(from, piece).ifPresent(whole -> onTraffic(from, whole));
      case GuestMessage message -> loop.part().execute(() -> onGuestMessage.accept(from, message));
      case ShardMessage.Resend message ->
          loop.execute(
              () -> {
                node.onMessage(from, message);
                names.onLinkUp(from);
              });
      case ShardMessage.Forwarded message ->
          envelopes.inOrder(
              from,
              message.ownership().shard(),
              () -> loop.execute(() -> node.onMessage(from, message)));
      case ShardMessage message -> loop.execute(() -> node.onMessage(from, message));
    }
  }

  /** Without the reader's promise to send a type's ids, this node reads them itself. */
  private void onDueIds(NodeId reader, ShardTraffic.DueIds due) {
    if (due.types().stream().allMatch(type -> node.placesAlike(reader, type))) {
      onDue.accept(due);
    }
  }

  /** The end of a worker counts on any side. */
  private List<WorkerNames.Update> heeded(NodeId from, List<WorkerNames.Update> updates) {
    return updates.isEmpty() || side.heeds(from)
        ? updates
        : updates.stream().filter(update -> update.serial() == 0).toList();
  }
}
