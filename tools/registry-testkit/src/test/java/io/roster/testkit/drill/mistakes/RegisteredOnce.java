package io.roster.testkit.drill.mistakes;

import io.roster.net.client.Lease;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.Map;

/**
 * A service registers its address once, when it starts. If its lease expires in a split or a pause,
 * it keeps running, but nobody finds it until its next restart.
 *
 * @see <a href="https://github.com/pinterest/memq/pull/55">the fix in MemQ</a>
 */
public final class RegisteredOnce {
  private RegisteredOnce() {}

  private static String nameOf(RosterNode node) {
    return "brokers/" + node.id().name();
  }

  private static Map<String, String> addressOf(RosterNode node) {
    return Map.of("address", node.id().name() + ".example:9092");
  }

  private static void serve(RosterNode node) throws InterruptedException {
    while (true) {
      Work.perform("delivery by " + nameOf(node));
      Work.pause();
    }
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground("broker", () -> run(node));
    }

    private static void run(RosterNode node) throws InterruptedException {
      try (Lease lease = node.lease(Duration.ofSeconds(15))) {
        // After a crash, the lease of the earlier run still has the name.
        while (!lease.register(nameOf(node), addressOf(node))) {
          Work.pause();
        }
        serve(node);
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground("broker", () -> run(node));
    }

    private static void run(RosterNode node) throws InterruptedException {
      try (var _ = node.announce(nameOf(node), addressOf(node))) {
        serve(node);
      }
    }
  }
}
