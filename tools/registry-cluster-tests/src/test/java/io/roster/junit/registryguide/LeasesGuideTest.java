package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Lease;
import io.roster.net.client.LiveNames;
import io.roster.net.client.NameEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Runs examples of {@code docs/registry/leases-and-watches.md}. */
class LeasesGuideTest {

  // @start region=follow
  static LiveNames followBilling(ClusterRegistry registry, Consumer<List<String>> onAddresses) {
    return registry.follow(
        "services/billing/",
        copy -> {
          List<NameEntry> instances = copy.entries();
          onAddresses.accept(instances.stream().map(it -> it.metadata().get("address")).toList());
        });
  }

  // @end

  // @start region=lease
  /** Blocks for as long as this program has the name, and returns why it has lost it. */
  static String holdName(ClusterRegistry registry) throws InterruptedException, ExecutionException {
    try (Lease lease = registry.lease(Duration.ofSeconds(30))) {
      if (!lease.register("services/billing/1", Map.of("address", "web-7:80"))) {
        return "another program has the name";
      }
      return lease.ended().get();
    }
  }

  // @end

  @ModeTest
  void a_copy_shows_the_address_of_a_lease_until_that_ends(Mode mode) throws Exception {
    var addresses = new LinkedBlockingQueue<List<String>>();
    try (var cluster = mode.start(1);
        var _ = followBilling(cluster.node(), addresses::add)) {
      assertThat(addresses.take()).isEmpty();
      var holder = cluster.client();
      var reason = new FutureTask<>(() -> holdName(holder));

      Thread.startVirtualThread(reason);
      assertThat(addresses.take()).containsExactly("web-7:80");
      assertThat(holdName(cluster.node())).isEqualTo("another program has the name");
      holder.close();

      assertThat(addresses.take()).isEmpty();
      await().atMost(Duration.ofMinutes(1)).until(reason::isDone);
    }
  }
}
