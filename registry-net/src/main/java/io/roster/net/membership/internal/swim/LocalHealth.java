package io.roster.net.membership.internal.swim;

/** Lifeguard's local health multiplier: a node whose probes fail may be slow itself. */
final class LocalHealth {

  private final int max;
  private int score;

  LocalHealth(int max) {
    this.max = max;
  }

  /** The factor for probe intervals and timeouts; one if healthy. */
  int scale() {
    return score + 1;
  }

  int score() {
    return score;
  }

  void better() {
    score = Math.max(0, score - 1);
  }

  void worse(int by) {
    score = Math.min(max, score + by);
  }
}
