package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.pace.Doubling;
import java.time.Duration;
import java.util.Set;

/**
 * The settings of a {@link HealthMachine}. Its times are in nanoseconds, and the comments give them
 * for the preset {@code lan}.
 *
 * @param voters empty without a quorum
 * @param unit gossip's probe interval, from which all times derive
 * @param allowsAside false makes the whole cluster only warn
 */
public record HealthSettings(Set<NodeName> voters, Duration unit, boolean allowsAside) {

  /** 400 ms: between two judgements, and between two probes at rest. */
  long round() {
    return 2 * unit.toNanos();
  }

  /** 25 ms: between two probes of a doubtful node. So often, even rare losses fill the window. */
  long closeGap() {
    return round() / 16;
  }

  /** 150 ms: a later reply is late. TCP needs at least 200 ms to repeat a lone packet. */
  long late() {
    return unit.toNanos() * 3 / 4;
  }

  /** 250 ms: the longest round trip that passes for distance. A request may take four. */
  long far() {
    return stall() / 4;
  }

  /** 4.8 s: how long a late reply, or the report of a judge, counts. */
  long window() {
    return 12 * round();
  }

  /** 2 s: so much waiting in a window makes a node slow. */
  long slow() {
    return 5 * round();
  }

  /** 4 s: how much longer a node must be slow in a strained cluster. */
  long strain() {
    return 10 * round();
  }

  /** 800 ms: the most that one pause counts, so that two are not {@link #slow}. */
  long pause() {
    return 2 * round();
  }

  /** 1 s: a wait that makes requests late. It counts like an outage. */
  long stall() {
    return 5 * unit.toNanos();
  }

  /** 1.2 s: how much later than gossip a connection may recover from a cut. */
  long recovery() {
    return 3 * round();
  }

  /** 12 s: an outage so soon after the last is flapping. */
  long relapse() {
    return 30 * round();
  }

  /** 30 s: how long a node may take to start, and how long an outage is remembered. */
  long memory() {
    return 75 * round();
  }

  /** How long a node must be well to return: 9.6 s, doubled for each earlier time. */
  long probation(int earlier) {
    return Doubling.delay(2 * window(), probationMax(), earlier);
  }

  /** 5 min. */
  long probationMax() {
    return 10 * memory();
  }
}
