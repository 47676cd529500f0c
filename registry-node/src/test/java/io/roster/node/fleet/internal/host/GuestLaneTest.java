package io.roster.node.fleet.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuestLaneTest {

  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);
  private static final int FRAME_BYTES = 1_024;
  private static final int BUFFER_FRAMES = 4;

  private final List<ShardTraffic> buffer = new ArrayList<>();
  private final List<ShardTraffic> arrived = new ArrayList<>();
  private final GuestLane lane = new GuestLane((_, traffic) -> offer(traffic));

  @Test
  void a_row_that_exceeds_the_frame_and_the_buffer_arrives_in_its_order() {
    var messages = List.of(row(1), row(10_000), row(2));

    assertThat(messages).allMatch(it -> lane.send(PEER, it));

    deliver();
    assertThat(arrived).isEqualTo(messages);
  }

  @Test
  void a_row_that_has_lost_a_piece_is_dropped_and_the_next_arrives() {
    assertThat(List.of(row(10_000), row(2_000))).allMatch(it -> lane.send(PEER, it));
    lane.tick();

    buffer.removeLast();

    deliver();
    assertThat(arrived).containsExactly(row(2_000));
  }

  @Test
  void a_full_backlog_refuses_messages() {
    assertThat(lane.send(PEER, row(GuestLane.WAITING_BYTES_MAX))).isTrue();
    assertThat(lane.send(PEER, row(1))).isFalse();
  }

  @Test
  void a_message_above_the_limit_is_dropped() {
    ByteString message = ShardWire.encode(row(1 << 20));
    int offset = 0;
    // Protobuf would read these copies as one valid message.
    for (; offset + message.size() <= GuestLane.MESSAGE_BYTES_MAX; offset += message.size()) {
      assertThat(lane.onPiece(PEER, new ShardTraffic.Piece(offset, false, message))).isEmpty();
    }

    assertThat(lane.onPiece(PEER, new ShardTraffic.Piece(offset, true, message))).isEmpty();
  }

  private static GuestMessage row(int bytes) {
    return new GuestMessage.Outcome(bytes, ByteString.copyFrom(new byte[bytes]));
  }

  private Sent offer(ShardTraffic traffic) {
    int bytes = ShardWire.encode(traffic).size();
    if (bytes > FRAME_BYTES) {
      return new Sent.TooLarge(bytes, FRAME_BYTES);
    }
    if (buffer.size() == BUFFER_FRAMES) {
      return new Sent.Overloaded(bytes);
    }
    buffer.add(traffic);
    return new Sent.Queued();
  }

  private void deliver() {
    while (!buffer.isEmpty()) {
      switch (buffer.removeFirst()) {
        case ShardTraffic.Piece piece -> lane.onPiece(PEER, piece).ifPresent(arrived::add);
        case ShardTraffic whole -> arrived.add(whole);
      }
      lane.tick();
    }
  }
}
