package io.roster.junit;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The Java client on real nodes, in both modes with voters. */
@Tag("slow")
class ClientRegistryWithVotersIT {

  @Nested
  class ClientWithVoters extends ClientRegistryIT {
    @Override
    Mode mode() {
      return Mode.VOTERS;
    }
  }

  @Nested
  class ClientTurnedOn extends ClientRegistryIT {
    @Override
    Mode mode() {
      return Mode.TURNED_ON;
    }
  }
}
