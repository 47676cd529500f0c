package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.LeaseVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the protocol does for operators. */
class LeaseOriginTest {
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);
  private static final LeaseKey KEY = LeaseKey.of("id");

  record ReleasedOpen(long ttlMillis) {}

  record ReleasedCopy(
      LeaseKey key,
      long ttlNanos,
      LeaseTerm promised,
      List<LeaseVersion> history,
      long generation,
      String lost,
      boolean isHosted,
      long idleNanos) {}

  @Test
  void released_nodes_and_clients_open_a_lease_without_a_label() throws WireException {
    assertThat(passOn(new Open(5, "label"), Open.class, ReleasedOpen.class)).isEqualTo(new Open(5));
  }

  @Test
  void a_copy_from_a_released_node_neither_hides_nor_erases_the_origin() throws WireException {
    var record = new LeaseRecord(KEY, 1_000, new LeaseTerm(0, new Pid(HOST, 1)));
    record.origin = new LeaseOrigin("billing", "", "::1", 7);
    Copy full = record.header(true);
    Copy bare = passOn(full, Copy.class, ReleasedCopy.class);
    var machine = new ClientLeases(SELF, new UnlimitedResources(SELF), 0);
    var seen = new ArrayList<LeaseOrigin>();
    machine.observe(
        new LeaseSummary.Observer() {
          @Override
          public void changed(LeaseSummary lease) {
            seen.add(lease.origin());
          }
        });

    var _ = machine.handle(new ClientLeaseInput.LinkUp(HOST, 5), 0);
    var batch = new LeaseBatch(1, 1, 0, 1, 0, 0, false, List.of(bare, full, bare));
    var _ = machine.handle(new ClientLeaseInput.Received(HOST, batch), 0);

    assertThat(seen).containsExactly(LeaseOrigin.UNKNOWN, record.origin);
  }

  private static <T, R> T passOn(T value, Class<T> type, Class<R> released) throws WireException {
    var ours = new RegistryWire<>(type);
    var theirs = new RegistryWire<>(released);
    return ours.decode(theirs.encode(theirs.decode(ours.encode(value))));
  }
}
