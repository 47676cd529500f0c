package io.roster.node;

import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The toolbox between a voter and a node that does not vote. */
@Tag("slow")
class ToolboxWithVotersIT {

  @Nested
  class ToolboxWithVoters extends BetweenNodes {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class ToolboxTurnedOn extends BetweenNodes {
    @Override
    NodeMode mode() {
      return NodeMode.TURNED_ON;
    }
  }

  abstract static class BetweenNodes extends ToolboxContract {
    @Override
    String startOther(Path folder) throws Exception {
      var options = NodeOptions.loopback("there", HostPort.of(here.gossipAddress()));
      opened.add(RosterNode.start(options.withQuorum("here"), new Puppet.Puppets()));
      return "there";
    }
  }
}
