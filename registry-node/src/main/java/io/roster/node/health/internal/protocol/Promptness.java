package io.roster.node.health.internal.protocol;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import io.roster.node.health.internal.protocol.HealthMessage.Opinion;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether a peer answers at present. A verdict outlasts its fault, and this ends with it.
 */
final class Promptness {

  private final HealthSettings times;
  private long answersAt;

  Promptness(HealthSettings times, long now) {
    this.times = times;
    answersAt = now;
  }

  /** A probe has taken so long, or has been waiting so long. */
  void waited(long nanos, long now) {
    if (nanos > times.far()) {
      answersAt = Math.max(answersAt, now + times.stall());
    }
  }

  /** A node that flaps replies well between its outages, but would take its locks into the next. */
  void wasDead(long now) {
    answersAt = now + times.relapse();
  }

  private boolean answers(long currentWait, long now) {
    return currentWait <= times.far() && now >= answersAt;
  }

  /** A judge's {@link Opinion#answering}. */
  static Set<NodeName> answering(Collection<PeerHealth> peers, Set<NodeName> aside, long now) {
    return peers.stream()
        .filter(it -> it.isUp() && (it.isAccused() || aside.contains(it.name())))
        .filter(it -> it.promptness.answers(it.control.waited(now), now))
        .map(PeerHealth::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** A node answers if most judges say so, and no healthy one disagrees. */
  static Set<NodeName> silent(Set<NodeName> aside, Jury jury, Map<NodeName, Opinion> opinions) {
    var votes = Maps.filterKeys(opinions, Sets.difference(jury.judges(), aside)::contains).values();
    var silent = new TreeSet<>(aside);
    if (votes.size() >= jury.majority()) {
      silent.removeIf(node -> votes.stream().allMatch(it -> it.answering().contains(node)));
    }
    return silent;
  }
}
