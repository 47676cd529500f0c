package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Entry;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.AfterSnapshot;
import io.roster.net.wire.RegistryWire;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.ClientRegistrySession;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.SharedWatches;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;

/** A watch comes to a node that has not handled a registration yet, which others already show. */
class WatchCatchUpTest {
  private final TestCluster cluster;
  private final RosterNode behind;
  private final Pid owner;
  private final ClientRegistrySession connection;

  WatchCatchUpTest(Mode mode) {
    cluster = mode.start(3);
    behind = cluster.addNode("d"); // no voter, so the others go on without it
    owner = cluster.node("b").system().spawn(self -> self.receive());
    connection =
        new ClientRegistrySession(
            RegistryService.of(behind.system()),
            List.of(),
            behind.system().timers(),
            "",
            () -> false);
  }

  @AfterEach
  void close() {
    connection.close();
    cluster.close();
  }

  @ModeTest
  void the_first_snapshot_of_a_connection_has_the_name() throws Exception {
    var reply = new AtomicReference<CompletableFuture<RegistryReply>>();

    whileBehind(() -> reply.set(poll()));

    var snapshot = (Changes) reply.get().get(2, TimeUnit.MINUTES);
    assertThat(snapshot.registered()).extracting(Entry::name).containsExactly("svc");
  }

  @ModeTest
  void a_node_that_cannot_catch_up_refuses_watches_until_it_has() {
    SharedWatches ofHttp = SharedWatchesTest.on(behind, new AtomicInteger());

    whileBehind(
        () -> {
          CompletableFuture<RegistryReply> ofClient = poll();
          assertThatThrownBy(() -> ofHttp.watch("", NameDirectory.ALL))
              .isInstanceOf(SharedWatches.EndedException.class);
          assertThat(ofClient.join()).isInstanceOf(RegistryReply.Failed.class);
        });

    cluster.advance(Duration.ofSeconds(10));
    assertThat(((Changes) poll().join()).registered()).hasSize(1);
  }

  private CompletableFuture<RegistryReply> poll() {
    var poll = new RegistryRequest.Poll(1, "", true, AfterSnapshot.FOLLOW);
    var reply = new CompletableFuture<RegistryReply>();
    connection.serve(
        RegistryWire.REQUESTS.encode(poll),
        it -> reply.completeAsync(() -> assertDoesNotThrow(() -> RegistryWire.REPLIES.decode(it))));
    return reply;
  }

  @ModeTest
  void the_replies_of_the_other_nodes_end_the_wait_before_its_timeout() throws Exception {
    var found = new CompletableFuture<Optional<Pid>>();

    whileBehind(
        () ->
            Handover.of(behind.system())
                .catchUpWithPeers(
                    Duration.ofHours(1), _ -> found.complete(behind.names().whereis("svc"))));

    assertThat(found.get(2, TimeUnit.MINUTES)).contains(owner);
  }

  @ModeTest
  void a_watch_of_the_http_port_has_the_name() throws Exception {
    SharedWatches watches = SharedWatchesTest.on(behind, new AtomicInteger());
    var snapshot =
        new FutureTask<>(
            () -> {
              try (var watch = watches.watch("", NameDirectory.ALL)) {
                return SharedWatchesTest.read(watch);
              }
            });

    whileBehind(
        () -> {
          Thread handler = Thread.startVirtualThread(snapshot);
          await()
              .pollDelay(Duration.ZERO)
              .atMost(Duration.ofMinutes(2))
              .until(() -> snapshot.isDone() || handler.getState() == Thread.State.WAITING);
        });

    assertThat(snapshot.get()).isEqualTo("+svc synced ");
  }

  private void whileBehind(Runnable action) {
    ClusterLoop.Inbox inbox = cluster.find("d").inbox;
    inbox.execute(inbox::hold);
    try {
      cluster.node("b").names().register("svc", owner);
      assertThat(behind.names().whereis("svc")).isEmpty();
      action.run();
    } finally {
      cluster.find("a").inbox.execute(inbox::release);
    }
  }
}
