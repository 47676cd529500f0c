package io.roster.node.fleet.internal.upgrade.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker.Status;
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

final class DesiredWireTest {
  private static final ProcessName NAME = new ProcessName("scene-042");
  private static final ByteString BYTES = ByteString.copyFromUtf8("bytes");

  static Stream<DesiredMessage> messages() {
    return Stream.of(
        new DesiredMessage.Digest(LongStream.range(0, 64).boxed().toList()),
        new DesiredMessage.Pull(Set.of(0, 63)),
        new DesiredMessage.Update(List.of()),
        new DesiredMessage.Update(
            Stream.of(Status.values())
                .map(
                    status ->
                        new DesiredWorker(NAME, 7, status, new NodeName("a"), "room", BYTES, 5))
                .toList()),
        new DesiredMessage.Wake(List.of(NAME, new ProcessName("cart/ada"))),
        new DesiredMessage.NotStarted(NAME, Optional.empty()),
        new DesiredMessage.NotStarted(NAME, Optional.of("no such table")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("messages")
  void a_message_survives_a_round_trip(DesiredMessage message) throws WireException {
    assertThat(DesiredWire.decode(DesiredWire.encode(message))).isEqualTo(message);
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
    assertThatThrownBy(() -> DesiredWire.decode(frame.toByteString()))
        .isInstanceOf(WireException.class)
        .hasMessageStartingWith("expected");
  }
}
