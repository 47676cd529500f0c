package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.junit.TestCluster;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import io.roster.net.wire.RegistryWire;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The first watches of a connection wait until the node has caught up. */
class EarlyWatchesTest {
  private static final int LIMIT = 131_072;

  @ModeTest
  void a_node_refuses_a_watch_while_too_many_wait(Mode mode) throws Exception {
    try (TestCluster cluster = mode.start(3)) {
      ProcessSystem system = cluster.node("a").system();
      Allowance waiting = RegistryService.of(system).directory().earlyWatches;
      for (int i = 1; i < LIMIT; i++) {
        var _ = waiting.take(0);
      }
      assertThat(firstWatch(system)).isInstanceOf(RegistryReply.Changes.class);
      assertThat(waiting.take(0)).as("the place of the watch that has opened").isEmpty();

      assertThat(firstWatch(system))
          .isEqualTo(LeaseReplies.limit(LIMIT, "watches that wait for a snapshot"));
    }
  }

  private static RegistryReply firstWatch(ProcessSystem system) throws Exception {
    var connection =
        new ClientRegistrySession(
            RegistryService.of(system), List.of(), system.timers(), "", () -> false);
    var poll = new RegistryRequest.Poll(1, "", true, AfterSnapshot.FOLLOW);
    var reply = new CompletableFuture<ByteString>();
    try {
      connection.serve(RegistryWire.REQUESTS.encode(poll), reply::complete);
      return RegistryWire.REPLIES.decode(reply.get(2, TimeUnit.MINUTES));
    } finally {
      connection.close();
    }
  }
}
