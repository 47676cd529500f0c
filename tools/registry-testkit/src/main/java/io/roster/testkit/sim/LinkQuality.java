package io.roster.testkit.sim;

import java.time.Duration;

/**
 * Delay, loss and duplication of a simulated network.
 *
 * @param delayMean the mean of an exponentially distributed delay that is added to {@code delayMin}
 * @param loss the share of datagrams that are lost, from 0 to 1
 * @param duplication the share of datagrams that arrive twice
 * @param burst the mean number of consecutive losses; with 1, losses are independent
 */
public record LinkQuality(
    Duration delayMin, Duration delayMean, double loss, double duplication, double burst) {

  public LinkQuality {
    if (!(loss >= 0 && loss <= 1 && duplication >= 0 && duplication <= 1)) {
      throw new IllegalArgumentException(
          "expected shares from 0 to 1, got: loss %s, duplication %s".formatted(loss, duplication));
    }
    if (!(burst >= 1) || (burst > 1 && loss == 1)) {
      throw new IllegalArgumentException(
          "expected bursts of 1 or more, and a loss below 1, got: %s with loss %s"
              .formatted(burst, loss));
    }
  }

  public static LinkQuality lan() {
    return new LinkQuality(Duration.ofNanos(100_000), Duration.ofNanos(200_000), 0, 0, 1);
  }

  public static LinkQuality wan() {
    return new LinkQuality(Duration.ofMillis(40), Duration.ofMillis(10), 0, 0, 1);
  }

  public LinkQuality losing(double share) {
    return new LinkQuality(delayMin, delayMean, share, duplication, burst);
  }

  public LinkQuality doubling(double share) {
    return new LinkQuality(delayMin, delayMean, loss, share, burst);
  }

  public LinkQuality inBursts(double mean) {
    return new LinkQuality(delayMin, delayMean, loss, duplication, mean);
  }
}
