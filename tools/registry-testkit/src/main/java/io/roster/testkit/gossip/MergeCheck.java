package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * I2: after each step, the view is the merge of the previous view and the input. No row gets older,
 * ignores newer information, or is newer than both. Order and repetition of inputs therefore do not
 * matter.
 *
 * <p>A reported death, or a suspicion by a recent suspect, counts only after the node has verified
 * it, and accusations from dead members do not count. Only rows that the step mentions are
 * compared; the digest covers the others.
 */
final class MergeCheck {

  private final SimNode node;
  private final int membersMax;

  /** The rows after the previous step, except those that the node started with. */
  private final Map<NodeName, Member> rows = new HashMap<>();

  /** Whether the node started alone, so that {@link #rows} is complete. */
  private final boolean complete;

  private StreamMessage.Digest digest;

  MergeCheck(SimNode node, int membersMax) {
    this.node = node;
    this.membersMax = membersMax;
    this.digest = node.swim().digest();
    this.complete = digest.members() == 1;
    rows.put(node.name(), node.swim().self());
  }

  /** The row before the current step, if known. */
  Optional<Member> held(NodeName name) {
    return Optional.ofNullable(rows.get(name));
  }

  void stepped(List<Rumor> received, List<GossipEffect> effects) {
    var next = node.swim().digest();
    boolean changed = !next.equals(digest);
    if (node.swim().isStopped() || (!changed && received.isEmpty())) {
      return;
    }
    for (Rumor rumor : received) {
      if (!rumor.about().name().equals(node.name())) {
        checkMerged(rumor, received);
      }
    }
    boolean explained = next.members() < digest.members();
    if (explained) {
      rows.keySet().removeIf(name -> node.swim().member(name).isEmpty());
    }
    for (NodeName name : touched(received, effects)) {
      explained |= checkChange(name, received);
    }
    Invariant.I2.require(
        !changed || explained,
        () -> "%s changes a row that no input mentions".formatted(node.id()));
    digest = next;
  }

  private Set<NodeName> touched(List<Rumor> received, List<GossipEffect> effects) {
    var touched = new LinkedHashSet<NodeName>();
    touched.add(node.name());
    for (Rumor rumor : received) {
      touched.add(rumor.about().name());
    }
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Announce(MemberEvent event)) {
        touched.add(event.member().id().name());
      }
    }
    return touched;
  }

  /** Checks that the row is at least as new as a credible rumor. */
  private void checkMerged(Rumor rumor, List<Rumor> received) {
    var name = rumor.about().name();
    var before = Optional.ofNullable(rows.get(name));
    var now = node.swim().member(name);
    boolean holds =
        switch (rumor) {
          case Rumor.Told(Member told) ->
              now.map(
                      row ->
                          told.state() == MemberState.DEAD
                              || isTwin(told, row)
                              || !isBefore(row, told.id(), told.version(), told.state()))
                  .orElse(!told.isUp() || node.swim().digest().members() >= membersMax);
          case Rumor.Refuted(NodeId about, long version, long since) ->
              before.filter(row -> row.id().equals(about) && follows(row, since)).isEmpty()
                  || now.filter(row -> !isBefore(row, about, version, MemberState.ALIVE))
                      .isPresent();
          case Rumor.Accused(NodeId about, long version, MemberState state, var accusers) ->
              (state == MemberState.SUSPECT && node.swim().doubts(accusers))
                  || before
                      .filter(row -> row.id().equals(about) && isCredible(row, state, received))
                      .isEmpty()
                  || now.filter(row -> !isBefore(row, about, version, state)).isPresent();
        };
    Invariant.I2.require(
        holds, () -> "%s received %s, but holds %s".formatted(node.id(), rumor, now.orElse(null)));
  }

  /** Whether the row certainly has the member's latest metadata, which accusations omit. */
  private static boolean follows(Member row, long since) {
    return since == 0 || (row.state() == MemberState.ALIVE && row.version() >= since);
  }

  private static boolean isCredible(Member row, MemberState state, List<Rumor> received) {
    return state == MemberState.LEFT
        || (state == MemberState.SUSPECT
            && row.isUp()
            && received.stream().noneMatch(news -> reports(news, MemberState.DEAD)));
  }

  static boolean reports(Rumor rumor, MemberState state) {
    return switch (rumor) {
      case Rumor.Told(Member member) -> member.state() == state;
      case Rumor.Accused(_, _, MemberState accused, _) -> accused == state;
      case Rumor.Refuted _ -> false;
    };
  }

  /** Checks that the row is neither older nor invented. Returns whether it changed. */
  private boolean checkChange(NodeName name, List<Rumor> received) {
    var before = Optional.ofNullable(rows.get(name));
    var now = node.swim().member(name);
    if (now.isEmpty()) {
      Invariant.I2.require(
          before.filter(Member::isUp).isEmpty(),
          () -> "%s forgets %s, which is up".formatted(node.id(), name));
      return rows.remove(name) != null;
    }
    var row = now.get();
    if (before.isPresent() && before.get().equals(row)) {
      return false;
    }
    Invariant.I2.require(
        before
            .filter(old -> !isTwin(old, row) && isBefore(row, old.id(), old.version(), old.state()))
            .isEmpty(),
        () -> "%s held %s, but holds %s".formatted(node.id(), before.orElse(null), row));
    boolean own = name.equals(node.name());
    boolean sameVersion = before.filter(old -> hasSameVersion(old, row)).isPresent();
    boolean unseen = before.isEmpty() && !complete;
    Invariant.I2.require(
        own || unseen || sameVersion || received.stream().anyMatch(rumor -> isFrom(rumor, row)),
        () -> "%s holds %s, which it never received".formatted(node.id(), row));
    rows.put(name, row);
    return true;
  }

  private static boolean hasSameVersion(Member old, Member row) {
    return old.id().equals(row.id())
        && old.version() == row.version()
        && (old.state() == MemberState.LEFT) == (row.state() == MemberState.LEFT);
  }

  private static boolean isFrom(Rumor rumor, Member row) {
    return rumor.about().equals(row.id())
        && (row.state() == MemberState.LEFT
            ? reports(rumor, MemberState.LEFT)
            : rumor.version() == row.version());
  }

  /** Whether two processes share a name and an incarnation. */
  private static boolean isTwin(Member left, Member right) {
    return left.id().equals(right.id()) && !left.gossipAddress().equals(right.gossipAddress());
  }

  /*
   * Deliberately reimplements the ordering, so that the check cannot share a bug with the machine.
   */
  private static boolean isBefore(Member row, NodeId id, long version, MemberState state) {
    if (row.id().incarnation() != id.incarnation()) {
      return row.id().incarnation() < id.incarnation();
    }
    boolean left = row.state() == MemberState.LEFT;
    if (left || state == MemberState.LEFT) {
      return !left;
    }
    return row.version() != version ? row.version() < version : row.state().compareTo(state) < 0;
  }
}
