package io.roster.node.fleet.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.CallCycle;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.proto.fleet.DesiredEntry;
import io.roster.proto.fleet.DesiredStatus;
import io.roster.proto.fleet.FleetDigest;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.fleet.FleetPull;
import io.roster.proto.fleet.FleetStartOutcome;
import io.roster.proto.fleet.FleetUpdate;
import io.roster.proto.fleet.MoveBacklog;
import io.roster.proto.fleet.MoveTaken;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class FleetWireTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 3);
  private static final Pid PID = new Pid(A, 12);
  private static final Epoch EPOCH = new Epoch(5, A, 2);
  private static final ProcessName NAME = new ProcessName("scene-042");
  private static final ByteString BYTES = ByteString.copyFromUtf8("bytes");

  static Stream<FleetMessage> tableMessages() {
    return Stream.of(
        new FleetMessage.Digest(Set.of("room", "lobby"), LongStream.range(0, 64).boxed().toList()),
        new FleetMessage.Pull(Set.of(0, 63)),
        new FleetMessage.Query(0, NAME),
        new FleetMessage.Answer(0, Optional.empty()),
        new FleetMessage.Answer(
            9, Optional.of(new DesiredWorker(NAME, 7, Status.NEW, A.name(), "room", BYTES, 0))),
        new FleetMessage.Update(List.of()),
        new FleetMessage.Update(
            Stream.of(Status.values())
                .map(s -> new DesiredWorker(NAME, 7, s, A.name(), "room", BYTES, 5))
                .toList()),
        new FleetMessage.Wake(List.of(NAME, new ProcessName("cart/ada"))),
        new FleetMessage.NotStarted(NAME, Optional.empty()),
        new FleetMessage.NotStarted(NAME, Optional.of("no such table")));
  }

  static Stream<FleetMessage> notices() {
    return Stream.concat(
        Stream.of(FleetMessage.Failed.Kind.values())
            .map(kind -> new FleetMessage.Failed(NAME, "bad input", kind)),
        Stream.of(
            new FleetMessage.Probe(PID, List.of(new CallCycle.Hop(NAME, new Ref(A, 4), true))),
            new FleetMessage.CallFailed(new Alias(A, 4), "call cycle", false),
            new FleetMessage.CallFailed(new Alias(A, 4), "bad input", true)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notices")
  void a_notice_is_an_empty_wake_for_a_node_that_does_not_know_it(FleetMessage notice)
      throws Exception {
    ByteString frame = FleetWire.encode(notice);
    ByteString known = FleetFrame.parseFrom(frame).toBuilder().clearNotice().build().toByteString();

    assertThat(FleetWire.decode(frame)).isEqualTo(notice);
    assertThat(FleetWire.decode(known)).isEqualTo(new FleetMessage.Wake(List.of()));
  }

  static Stream<MoveMessage> moveMessages() {
    return Stream.of(
        new MoveMessage.Offer(NAME, EPOCH, 3, 1, PID),
        new MoveMessage.Taken(NAME, EPOCH, PID),
        new MoveMessage.Refused(NAME, EPOCH, "leaving"),
        new MoveMessage.Backlog(
            NAME,
            EPOCH,
            2,
            List.of(new HeldMessage(BYTES, 1_500), new HeldMessage(ByteString.EMPTY, 0)),
            false),
        new MoveMessage.Backlog(NAME, EPOCH, 0, List.of(), true),
        new MoveMessage.Received(NAME, EPOCH, 3));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("tableMessages")
  void table_messages_survive_a_round_trip(FleetMessage message) throws WireException {
    assertThat(FleetWire.decode(FleetWire.encode(message))).isEqualTo(message);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("moveMessages")
  void move_messages_survive_a_round_trip(MoveMessage message) throws WireException {
    assertThat(FleetWire.decode(FleetWire.encode(message))).isEqualTo(message);
  }

  static Stream<FleetFrame> badFrames() {
    var frame = FleetFrame.newBuilder();
    var noName =
        DesiredEntry.newBuilder()
            .setGeneration(1)
            .setStatus(DesiredStatus.DESIRED_STATUS_NEW)
            .setWriter("a");
    return Stream.of(
        FleetFrame.getDefaultInstance(),
        frame.setDigest(FleetDigest.newBuilder().addSums(1)).build(),
        frame.setPull(FleetPull.newBuilder().addBuckets(64)).build(),
        frame.setUpdate(FleetUpdate.newBuilder().addEntries(noName)).build(),
        frame
            .setUpdate(FleetUpdate.newBuilder().addEntries(noName.setName("w").setGeneration(0)))
            .build(),
        frame
            .setUpdate(
                FleetUpdate.newBuilder()
                    .addEntries(
                        noName
                            .setGeneration(1)
                            .setStatus(DesiredStatus.DESIRED_STATUS_UNSPECIFIED)))
            .build(),
        frame.setStartOutcome(FleetStartOutcome.newBuilder().setName("w")).build(),
        frame.setTaken(MoveTaken.getDefaultInstance()).build(),
        frame
            .setBacklog(MoveBacklog.newBuilder().addBodies(BYTES)) // without a budget
            .build());
  }

  @ParameterizedTest
  @MethodSource("badFrames")
  void an_invalid_frame_causes_a_checked_exception(FleetFrame frame) {
    assertThatThrownBy(() -> FleetWire.decode(frame.toByteString()))
        .isInstanceOf(WireException.class)
        .hasMessageStartingWith("expected");
  }
}
