package gateway;

import io.roster.net.client.Election;
import java.time.Duration;

/** The singleton: it adds up all sessions once a second, for as long as its gateway leads. */
record Reporter(Ledger ledger) implements Election.Leader {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * Works on the election's own thread, and lets the interrupt through. A task on a scheduler would
   * outlive the term. A refused write means that another gateway has led since, so it steps down.
   */
  @Override
  public void lead(long token) throws InterruptedException {
    while (ledger.updateReport(token)) {
      Thread.sleep(INTERVAL);
    }
  }
}
