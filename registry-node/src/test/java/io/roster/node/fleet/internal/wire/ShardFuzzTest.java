package io.roster.node.fleet.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.ShardTraffic.Contents;
import io.roster.node.fleet.internal.shard.ShardTraffic.Letter;
import io.roster.node.fleet.internal.side.SideMessage;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShardFuzzTest {

  private static final ProcessName CART = new ProcessName("cart/a/b");
  private static final ProcessName JOB = new ProcessName("job");
  private static final ShardId SHARD = ShardId.of("cart", CART, 256);
  private static final Ownership OWNERSHIP =
      Ownership.unopened(SHARD).openedBy(new NodeId(new NodeName("a"), 7), 12);
  private static final Ownership DECLARED =
      new Ownership(ShardId.declared(JOB), "jobs", 3, 4, Optional.empty());
  private static final Contents ADD =
      new Contents(
          "cart",
          ByteString.copyFromUtf8("add"),
          true,
          Optional.of(new Alias(new NodeId(new NodeName("a"), 1), 7)),
          5_000,
          "trace");

  private static final List<ShardTraffic> SAMPLES =
      List.of(
          new Letter(SHARD, 12, CART, ShardEnvelope.Kind.MESSAGE, "", 9, ADD),
          new Letter(DECLARED.shard(), 4, JOB, ShardEnvelope.Kind.WAKE, "jobs", 9, Contents.NONE),
          new Letter(DECLARED.shard(), 4, JOB, ShardEnvelope.Kind.FIND, "", 9, Contents.NONE),
          new ShardTraffic.Returned(
              new Letter(SHARD, 12, CART, ShardEnvelope.Kind.STOP, "", 0, Contents.NONE), true),
          new ShardTraffic.Refusal(CART, 9, new CallFailure.NotSent("no")),
          new ShardTraffic.Refusal(CART, 9, new CallFailure.NotEncodable("no")),
          new ShardTraffic.Refusal(CART, 0, new CallFailure.Overloaded(null, 3)),
          new ShardTraffic.Marker(OWNERSHIP, false),
          new ShardTraffic.Marker(OWNERSHIP, true),
          new ShardTraffic.Names(true, false, List.of(new WorkerNames.Update(CART, 5, 12, 99))),
          new ShardTraffic.FirstStart(JOB, 3, 0, "failed"),
          new ShardTraffic.StartFailed(JOB, 3, "failed"),
          new ShardTraffic.NewKept(CART),
          new ShardTraffic.DueIds(Set.of("cart"), true, List.of(new Due(1, CART.value())), 9),
          new ShardTraffic.Refusal(CART, 9, Activation.unreachable(CART)),
          new ShardMessage.Resend(),
          new ShardTraffic.Piece(9, true, ADD.value()),
          new GuestMessage.View(
              new NodeTable.Side(3, Set.of(OWNERSHIP.owner().orElseThrow())), true),
          new GuestMessage.Command(7, 60, ADD.value()),
          new GuestMessage.Outcome(7, ADD.value()),
          new ShardMessage.OfSide(new SideMessage.Beats(7)),
          new ShardMessage.OfSide(new SideMessage.Shares(true, false, false, 7, false)),
          new ShardTraffic.Frozen("store", 7, true, false),
          new ShardMessage.Types(
              Set.of("cart", "jobs"), Set.of("cart"), Map.of("cart", 2, "jobs", 1)),
          new ShardMessage.Versions(Map.of(SHARD, 2, DECLARED.shard(), 3)),
          new ShardMessage.Owns(List.of(OWNERSHIP)),
          new ShardMessage.Learned(List.of(OWNERSHIP, DECLARED)),
          new ShardMessage.Gone(List.of(DECLARED)),
          new ShardMessage.OfSide(new SideMessage.SideChanged()),
          new ShardMessage.Offer(OWNERSHIP, List.of(CART)),
          new ShardMessage.Taken(OWNERSHIP, 13, List.of(6L)),
          new ShardMessage.Declined(OWNERSHIP),
          new ShardMessage.Forwarded(OWNERSHIP),
          new ShardMessage.Settled(OWNERSHIP));

  @Test
  void frames_of_shards() throws Exception {
    for (ShardTraffic sample : SAMPLES) {
      assertThat(ShardWire.decode(ShardWire.encode(sample))).contains(sample);
    }
    Fuzz.codec(
        SAMPLES.stream().map(sample -> ShardWire.encode(sample).toByteArray()).toList(),
        bytes -> ShardWire.decode(ByteString.copyFrom(bytes)),
        traffic -> traffic.map(ShardWire::encode).orElse(ByteString.EMPTY).toByteArray(),
        WireException.class);
  }

  @Test
  void a_frame_of_the_fleet_is_left_to_its_decoder() throws Exception {
    ByteString store = FleetWire.encode(new FleetMessage.Store("id"));

    assertThat(ShardWire.decode(store)).isEmpty();
    assertThat(FleetWire.decode(store)).contains(new FleetMessage.Store("id"));
  }

  /** Rows are found through it, so it must never change. */
  @Test
  void the_hash_of_a_name_is_fixed() {
    assertThat(ShardId.of("cart", new ProcessName("cart/zoë"), 256).index()).isEqualTo(226);
  }
}
