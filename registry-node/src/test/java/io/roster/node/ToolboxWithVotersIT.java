package io.roster.node;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The toolbox between a voter and a node that does not vote. */
@Tag("slow")
class ToolboxWithVotersIT {

  @Nested
  class ToolboxWithVoters extends ToolboxOverLoopbackIT {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class ToolboxTurnedOn extends ToolboxOverLoopbackIT {
    @Override
    NodeMode mode() {
      return NodeMode.TURNED_ON;
    }
  }
}
