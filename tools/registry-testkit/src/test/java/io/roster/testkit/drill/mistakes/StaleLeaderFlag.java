package io.roster.testkit.drill.mistakes;

import io.roster.net.client.Election;
import io.roster.net.client.RosterClient;
import io.roster.node.NodeModule;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A leader in a client sets a flag for a periodic job, and resets it on the line after its wait.
 * The term ends with an exception, which skips that line, so the job goes on.
 *
 * <p>Each {@code main} runs three instances of the application, each with a client of its own.
 *
 * @see <a href="https://github.com/apache/druid/pull/17927">a skipped reset in Druid</a>
 */
public final class StaleLeaderFlag {
  private static final String ELECTION = "mailer";
  private static final int INSTANCES = 3;

  private StaleLeaderFlag() {}

  /** {@code campaign} starts an instance's election, and returns what tells whether it leads. */
  private static void runInstances(Function<RosterClient, BooleanSupplier> campaign)
      throws InterruptedException {
    String addresses = Objects.requireNonNull(System.getenv("ROSTER_CONNECT"), "ROSTER_CONNECT");
    for (int i = 1; i <= INSTANCES; i++) {
      String instance = "instance-" + i;
      BooleanSupplier leads = campaign.apply(RosterClient.connect(addresses));
      Work.inBackground(instance, () -> sendMails(instance, leads));
    }
    awaitInterrupt();
  }

  private static void sendMails(String instance, BooleanSupplier leads)
      throws InterruptedException {
    while (true) {
      if (leads.getAsBoolean()) {
        Work.perform("mail from " + instance);
      }
      Work.pause();
    }
  }

  private static void awaitInterrupt() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  /** The nodes run none of the application's code. */
  public static final class Nodes implements NodeModule {}

  public static final class Faulty {
    private Faulty() {}

    public static void main(String[] args) throws InterruptedException {
      runInstances(Faulty::campaign);
    }

    private static BooleanSupplier campaign(RosterClient client) {
      var leads = new AtomicBoolean();
      client.elect(
          ELECTION,
          Map.of(),
          _ -> {
            leads.set(true);
            awaitInterrupt();
            leads.set(false);
          });
      return leads::get;
    }
  }

  public static final class Correct {
    private Correct() {}

    public static void main(String[] args) throws InterruptedException {
      runInstances(Correct::campaign);
    }

    private static BooleanSupplier campaign(RosterClient client) {
      Election election = client.elect(ELECTION, Map.of(), _ -> awaitInterrupt());
      return election::isLeader;
    }
  }
}
