package io.roster.node.http.internal;

import io.roster.node.NodeMode;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The tests of the registry over HTTP and on the admin port, in both modes with voters. */
@Tag("slow")
class PortsWithVotersIT {

  @Nested
  class HttpWithVoters extends HttpRegistryIT {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class HttpTurnedOn extends HttpRegistryIT {
    @Override
    NodeMode mode() {
      return NodeMode.TURNED_ON;
    }
  }

  @Nested
  class ListsWithVoters extends AdminListsIT {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class AdminWithVoters extends LeaseAdminIT {
    @Override
    NodeMode mode() {
      return NodeMode.VOTERS;
    }
  }

  @Nested
  class AdminTurnedOn extends LeaseAdminIT {
    @Override
    NodeMode mode() {
      return NodeMode.TURNED_ON;
    }
  }
}
