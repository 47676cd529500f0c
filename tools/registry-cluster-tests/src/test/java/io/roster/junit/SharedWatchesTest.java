package io.roster.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.SharedWatches;
import io.roster.node.leases.internal.SharedWatches.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;

/** The watches of the HTTP port. */
class SharedWatchesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestCluster cluster;
  private final RosterNode node;
  private final Pid owner;
  private final AtomicInteger formatted = new AtomicInteger();
  private final SharedWatches watches;

  SharedWatchesTest(Mode mode) {
    cluster = mode.start(1);
    node = cluster.node("a");
    owner = node.system().spawn(self -> self.receive());
    watches = on(node, formatted);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ModeTest
  void a_change_is_formatted_once_for_all_watchers_and_each_gets_the_latest_state()
      throws Exception {
    var all = new ArrayList<Watch>();
    for (int i = 0; i < 20; i++) {
      all.add(synced());
    }

    node.names().register("s/1", owner);
    assertThat(read(all.getFirst())).isEqualTo("+s/1 ");
    node.names().register("s/2", owner);
    assertThat(read(all.getFirst())).isEqualTo("+s/2 ");
    node.names().updateMetadata("s/1", owner, Map.of("v", "2"));
    assertThat(read(all.getFirst())).isEqualTo("+s/1[2] ");

    for (Watch late : all.subList(1, all.size())) {
      assertThat(read(late)).isEqualTo("+s/2 +s/1[2] ");
    }
    assertThat(formatted).hasValue(3);
    NameDirectory directory = RegistryService.of(node.system()).directory();
    assertThat(directory.openWatches()).isEqualTo(all.size());
    all.forEach(Watch::close);
    assertThat(directory.openWatches()).isZero();
  }

  @ModeTest
  void only_the_watcher_that_does_not_read_ends_when_the_budget_is_full() throws Exception {
    ByteBudget budget = ByteBudget.of(node.system());
    try (Watch reading = synced();
        Watch stalled = synced()) {
      budget.setLimit(50_000);

      for (int i = 0; i < 100; i++) {
        String name = "s/" + "n".repeat(200) + i;
        node.names().register(name, owner);
        assertThat(read(reading)).isEqualTo("+" + name + " ");
      }

      assertThatThrownBy(() -> read(stalled)).hasMessageContaining("unread changes");
    }
    await().atMost(TIMEOUT).until(() -> budget.usedBytes() == 0);
  }

  private Watch synced() throws InterruptedException {
    Watch watch = watches.watch("s/", List.of(""));
    assertThat(read(watch)).isEqualTo("synced ");
    return watch;
  }

  static String read(Watch watch) throws InterruptedException {
    return new String(watch.next(TIMEOUT), UTF_8);
  }

  static SharedWatches on(RosterNode node, AtomicInteger formatted) {
    return new SharedWatches(
        RegistryService.of(node.system()).directory(),
        ByteBudget.of(node.system()),
        new SharedWatches.Format() {
          @Override
          public byte[] registered(RegistryReply.Entry entry) {
            formatted.incrementAndGet();
            Object values =
                entry.metadata().isEmpty() ? "" : List.copyOf(entry.metadata().values());
            return ("+" + entry.name() + values + " ").getBytes(UTF_8);
          }

          @Override
          public byte[] unregistered(String name) {
            return ("-" + name + " ").getBytes(UTF_8);
          }

          @Override
          public byte[] synced() {
            return "synced ".getBytes(UTF_8);
          }
        });
  }
}
