package io.roster.node.fleet.internal.wire;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FleetFuzzTest {

  @Test
  void frames_of_the_fleet() {
    var samples =
        Stream.concat(
            Stream.concat(FleetWireTest.tableMessages(), FleetWireTest.notices())
                .map(FleetWire::encode),
            FleetWireTest.moveMessages().map(FleetWire::encode));

    Fuzz.codec(
        samples.map(ByteString::toByteArray).toList(),
        bytes -> FleetWire.decode(ByteString.copyFrom(bytes)),
        message -> FleetWire.encode(message).toByteArray(),
        WireException.class);
  }
}
