package io.roster.testkit.gossip;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;

/**
 * Subsets of the protocol's extensions, to measure the effect of each.
 *
 * @see <a href="https://arxiv.org/abs/1707.00788">Lifeguard, section V</a>
 */
public enum Lifeguard {
  /** Plain SWIM. */
  SWIM,
  /** SWIM, and slow members probe less often. */
  LHA_PROBE,
  /** SWIM, and the suspicion timeout shrinks with each confirmation. */
  LHA_SUSPICION,
  /** SWIM, and every ping to a suspect includes the suspicion. */
  BUDDY,
  /** All of Lifeguard. */
  ALL,
  /** The unmodified preset: Lifeguard and Roster's own extensions. */
  ROSTER;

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
