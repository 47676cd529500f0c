package io.roster.node.fleet.internal.wire;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import org.junit.jupiter.api.Test;

class FleetFuzzTest {

  @Test
  void frames_of_the_fleet() {
    Fuzz.codec(
        FleetWireTest.notices().map(notice -> FleetWire.encode(notice).toByteArray()).toList(),
        bytes -> FleetWire.decode(ByteString.copyFrom(bytes)),
        message -> message.map(FleetWire::encode).orElse(ByteString.EMPTY).toByteArray(),
        WireException.class);
  }
}
