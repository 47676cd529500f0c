package io.roster.spring;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The changes of an instance, in both modes with voters. */
@Tag("slow")
class RegistrationChangesWithVotersIT {

  @Nested
  class ChangesWithVoters extends RegistrationChangesIT {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class ChangesTurnedOn extends RegistrationChangesIT {
    @Override
    NodeMode mode() {
      return NodeMode.TURNED_ON;
    }
  }
}
