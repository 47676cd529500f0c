package io.roster.testkit.drill.mistakes;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.util.Map;

/**
 * A leader catches every exception, so that one bad round does not end its loop. That includes the
 * interrupt at the end of its term, so it goes on beside its successor.
 *
 * @see <a href="https://github.com/apache/camel/pull/12842">the fix in Camel's ZooKeeper module</a>
 */
public final class SwallowedInterrupt {
  private static final String ELECTION = "invoices";

  private SwallowedInterrupt() {}

  private static void sendInvoice(long token) throws InterruptedException {
    Work.perform("invoice with token " + token);
    Work.pause();
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      node.elect(ELECTION, Map.of(), Faulty::lead);
    }

    private static void lead(long token) {
      while (true) {
        try {
          sendInvoice(token);
        } catch (Exception e) {
          Work.report(e);
        }
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      node.elect(ELECTION, Map.of(), Correct::lead);
    }

    private static void lead(long token) throws InterruptedException {
      while (true) {
        try {
          sendInvoice(token);
        } catch (RuntimeException e) {
          Work.report(e);
        }
      }
    }
  }
}
