package io.roster.worker;

/** What a repeating timer does when several of its ticks are due, for example after an outage. */
public enum MissedTicks {
  /**
   * The worker handles each of them, oldest first. For work that counts, such as a monthly bill.
   */
  ALL,

  /**
   * The worker handles only the latest, which also replaces a tick that waits for a retry. For work
   * that brings something up to date.
   */
  LATEST
}
