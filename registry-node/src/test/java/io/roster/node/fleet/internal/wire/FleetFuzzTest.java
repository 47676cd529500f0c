package io.roster.node.fleet.internal.wire;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.wire.FleetWire.Said;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Frames of the fleet, damaged in every way. */
class FleetFuzzTest {

  @Test
  void frames_of_the_fleet() {
    var samples =
        Stream.concat(
            FleetWireTest.wishMessages().map(FleetWire::encode),
            FleetWireTest.moveMessages().map(FleetWire::encode));

    Fuzz.codec(
        samples.map(ByteString::toByteArray).toList(),
        bytes -> FleetWire.decode(ByteString.copyFrom(bytes)),
        FleetFuzzTest::encode,
        WireException.class);
  }

  private static byte[] encode(Said said) {
    return switch (said) {
      case Said.OfWishes(var message) -> FleetWire.encode(message).toByteArray();
      case Said.OfMove(var message) -> FleetWire.encode(message).toByteArray();
    };
  }
}
