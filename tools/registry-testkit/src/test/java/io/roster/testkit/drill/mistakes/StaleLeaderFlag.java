package io.roster.testkit.drill.mistakes;

import io.roster.net.client.Election;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * A leader sets a flag for a periodic job, and resets it on the line after its wait. The term ends
 * with an exception, which skips that line, so the job goes on.
 *
 * @see <a href="https://github.com/apache/druid/pull/17927">a skipped reset in Druid</a>
 */
public final class StaleLeaderFlag {
  private static final String ELECTION = "mailer";

  private StaleLeaderFlag() {}

  private static void sendMails(BooleanSupplier leads) throws InterruptedException {
    while (true) {
      if (leads.getAsBoolean()) {
        Work.perform("mail");
      }
      Work.pause();
    }
  }

  private static void awaitInterrupt() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  public static final class Faulty implements NodeModule {
    private final AtomicBoolean leads = new AtomicBoolean();

    @Override
    public void start(RosterNode node) {
      node.elect(
          ELECTION,
          Map.of(),
          _ -> {
            leads.set(true);
            awaitInterrupt();
            leads.set(false);
          });
      Work.inBackground("mailer", () -> sendMails(leads::get));
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Election election = node.elect(ELECTION, Map.of(), _ -> awaitInterrupt());
      Work.inBackground("mailer", () -> sendMails(election::isLeader));
    }
  }
}
