package io.roster.testkit.gossip;

import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The invariants after convergence. I3: exactly the running nodes are up. I6: all views are equal
 * row by row, except for the metadata of members that are down.
 */
final class ConvergenceCheck {

  private ConvergenceCheck() {}

  static void check(GossipSim cluster) {
    var running = cluster.running();
    for (SimNode observer : running) {
      for (SimNode subject : cluster.nodes()) {
        checkState(observer, subject);
      }
    }
    for (SimNode observer : running) {
      checkEqual(running.getFirst(), observer);
    }
    for (SimNode observer : running) {
      for (SimNode subject : running) {
        var held = observer.swim().member(subject.name());
        Invariant.I6.require(
            held.filter(row -> row.id().equals(subject.id()) && row.state() == MemberState.ALIVE)
                .isPresent(),
            () -> "%s holds %s, but %s runs".formatted(observer.id(), show(held), subject.id()));
      }
    }
  }

  private static void checkState(SimNode observer, SimNode subject) {
    var held = observer.swim().member(subject.name());
    switch (subject.state()) {
      case RUNNING ->
          Invariant.I3.require(
              held.filter(row -> row.id().equals(subject.id()) && !row.isUp()).isEmpty(),
              () -> "%s holds %s, which runs".formatted(observer.id(), show(held)));
      case KILLED, CRASHED, LEFT ->
          Invariant.I3.require(
              held.filter(Member::isUp).isEmpty(),
              () -> "%s holds %s, which has exited".formatted(observer.id(), show(held)));
      case PAUSED, BLOCKED, DEAF, MUTE -> {
        // Both up and down are correct.
      }
    }
  }

  private static void checkEqual(SimNode left, SimNode right) {
    var mine = rows(left);
    var theirs = rows(right);
    Invariant.I6.require(
        mine.equals(theirs),
        () ->
            "%s holds %s, and %s %s"
                .formatted(
                    left.id(), difference(mine, theirs), right.id(), difference(theirs, mine)));
  }

  private static List<String> rows(SimNode node) {
    return node.swim().members().stream()
        .map(row -> row.isUp() ? show(Optional.of(row)) + row.metadata() : show(Optional.of(row)))
        .toList();
  }

  private static List<String> difference(List<String> these, List<String> those) {
    var others = new ArrayList<>(these);
    others.removeAll(those);
    return others;
  }

  private static String show(Optional<Member> held) {
    return held.map(row -> "%s v%d %s".formatted(row.id(), row.version(), row.state()))
        .orElse("nothing");
  }
}
