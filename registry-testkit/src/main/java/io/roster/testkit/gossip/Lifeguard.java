package io.roster.testkit.gossip;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;

/**
 * Which of Lifeguard's components a run has, to see what each is good for: plain SWIM, each alone,
 * all of them, and what Roster adds to them. Intervals and everything else are the preset's.
 *
 * @see <a href="https://arxiv.org/abs/1707.00788">Lifeguard, section V</a>
 */
public enum Lifeguard {
  /** A suspicion lasts the minimum, a told death is believed, nobody doubts itself. */
  SWIM,
  /** And slow members slow their own probes down. */
  LHA_PROBE,
  /** And suspicions begin long and become short as others confirm them. */
  LHA_SUSPICION,
  /** And suspects are told with every ping. */
  BUDDY,
  /** All of Lifeguard. */
  ALL,
  /**
   * The preset as it is: Lifeguard, questions put again, deaths checked, suspicions verified,
   * pauses and deafness noticed.
   */
  ROSTER;

  /** A preset with these components alone. */
  public GossipOptions of(GossipOptions preset) {
    return switch (this) {
      case SWIM -> preset.withOnly();
      case LHA_PROBE -> preset.withOnly(Extension.HEALTH);
      case LHA_SUSPICION -> preset.withOnly(Extension.CONFIRMATIONS).withConfirmations(3);
      case BUDDY -> preset.withOnly(Extension.BUDDY);
      case ALL ->
          preset
              .withOnly(Extension.HEALTH, Extension.CONFIRMATIONS, Extension.BUDDY)
              .withConfirmations(3);
      case ROSTER -> preset;
    };
  }
}
