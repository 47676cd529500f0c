package io.roster.net.membership.internal.udp;

import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
class FaultsIT {

  private static final InetSocketAddress NOBODY = GossipNodes.loopback(9);

  private final CountDownLatch over = new CountDownLatch(1);

  @Test
  void a_failed_effect_cancels_neither_later_effects_nor_the_timer(@TempDir Path directory)
      throws Exception {
    try (var nodes = new GossipNodes()) {
      var other = nodes.start("a", 1, 0).self().gossipAddress();
      Files.write(
          directory.resolve("gossip-b.txt"),
          List.of("member 127.0.0.1 9", "member 127.0.0.1 " + other.getPort()));
      var faults = new AtomicInteger();
      nodes.beforeSend(
          peer -> {
            if (peer.equals(NOBODY)) {
              faults.incrementAndGet();
              throw new IllegalStateException("a fault");
            }
          });

      nodes.start(
          "b",
          1,
          0,
          settings ->
              settings
                  .withMemory(new NodeMemory(directory, new NodeName("b")))
                  .withSeeds(this::nothing));

      nodes.awaitUp("a", "b");
      await().atMost(GossipNodes.TIMEOUT).until(() -> faults.get() >= 3);
      over.countDown();
    }
  }

  /** Blocks, because a discovery result would also wake the machine. */
  private List<InetSocketAddress> nothing() {
    try {
      over.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return List.of();
  }
}
