package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/** The application's listeners may block. */
class ListenersTest {

  private final TestCluster cluster;
  private final GlobalNames names;
  private final Pid owner;
  private final CompletableFuture<Boolean> resume = new CompletableFuture<>();
  private final Queue<String> seen = new ConcurrentLinkedQueue<>();

  ListenersTest(Mode mode) {
    cluster = mode.start(1);
    names = cluster.node().names();
    owner = cluster.node().system().spawn(self -> self.receive());
  }

  @AfterEach
  void close() {
    resume.complete(true);
    cluster.close();
  }

  @ModeTest
  void every_kind_of_listener_can_register_a_name() throws Exception {
    var results = new LinkedBlockingQueue<Registration>();
    var _ = names.watch("go", _ -> results.add(names.register("one", owner)));
    var _ = names.watchPrefix("go", _ -> results.add(names.register("prefix", owner)));
    var _ =
        names.watchAll(
            event -> {
              if (event.name().value().equals("go")) {
                results.add(names.register("all", owner));
              }
            });
    cluster.node().membership().subscribe(_ -> results.add(names.register("member", owner)));

    names.register("go", owner);

    for (int i = 0; i < 4; i++) {
      assertThat(results.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .isInstanceOf(Registration.Registered.class);
    }
  }

  @ModeTest
  void a_blocked_listener_delays_no_name_and_misses_no_event() {
    var expected = new ArrayList<String>();
    var _ =
        names.watchPrefix(
            "n",
            event -> {
              resume.join();
              seen.add(event.name().value());
            });
    try (var warnings = new Warnings()) {
      for (int i = 0; i <= 10_000; i++) {
        expected.add("n" + i);
        assertThat(names.register("n" + i, owner)).isInstanceOf(Registration.Registered.class);
      }
      assertThat(warnings.containing(": a backlog of 10000 events")).hasSize(1);
    }

    resume.complete(true);

    await().atMost(TIMEOUT).until(() -> seen.size() == expected.size());
    assertThat(List.copyOf(seen)).isEqualTo(expected);
  }

  @ModeTest
  void a_listener_that_closes_its_subscription_gets_no_queued_event() {
    var subscription = new CompletableFuture<NameEvent.Subscription>();
    var once =
        names.watchAll(
            event -> {
              subscription.join().close();
              seen.add(event.name().value());
            });
    names.register("first", owner);
    names.register("second", owner);

    subscription.complete(once);
    cluster.settle();

    assertThat(seen).containsExactly("first");
  }
}
