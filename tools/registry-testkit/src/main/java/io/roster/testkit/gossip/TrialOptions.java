package io.roster.testkit.gossip;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.net.membership.GossipOptions;
import io.roster.testkit.sim.LinkQuality;
import java.time.Duration;

/**
 * The parameters of a trial.
 *
 * @param hold the duration of the fault
 * @param affected the number of slow nodes, or the size of the smaller side of a split
 * @param bytesCounted whether to count bytes and check invariants, which is slower
 */
public record TrialOptions(
    int nodes,
    Scenario scenario,
    GossipOptions gossip,
    LinkQuality link,
    Duration hold,
    int affected,
    Anomaly anomaly,
    boolean bytesCounted) {

  public TrialOptions {
    checkArgument(nodes >= 2 && nodes <= 100_000, "expected 2 to 100000 nodes, got: %s", nodes);
    checkArgument(
        affected >= 1 && affected < nodes,
        "expected 1 to %s affected nodes, got: %s",
        nodes - 1,
        affected);
  }

  public TrialOptions(
      int nodes,
      Scenario scenario,
      GossipOptions gossip,
      LinkQuality link,
      Duration hold,
      int affected,
      boolean bytesCounted) {
    this(nodes, scenario, gossip, link, hold, affected, Anomaly.LONG, bytesCounted);
  }
}
