package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many members fail at once, as in a split. */
class ManySuspectsTest extends OneMachine {

  private final List<Member> members =
      IntStream.range(0, 30).mapToObj(i -> member("crowd" + i, 1, 0)).toList();

  @BeforeEach
  void join_thirty_members() {
    join(OTHER);
    packet(
        OTHER,
        new Packet.RumorsOnly(),
        members.stream().map(Rumor.Told::new).toArray(Rumor[]::new));
    run(new ArrayList<>(), 10_000_000_000L);
  }

  @Test
  void surplus_accusers_are_not_forwarded() {
    var suspect = members.getFirst();
    var accusers = members.subList(10, 19).stream().map(member -> member.id().name()).toList();

    var effects = new ArrayList<>(accuse(suspect, accusers));
    run(effects, 1_000_000_000L);

    // Probes of the suspect list only this node as the accuser.
    effects.removeIf(
        effect ->
            effect instanceof GossipEffect.Send(var to, _) && to.equals(suspect.gossipAddress()));
    assertThat(accusations(effects, suspect))
        .isNotEmpty()
        .allMatch(passed -> passed.accusers().equals(accusers.subList(0, confirmed())));
  }

  @Test
  void a_surplus_accuser_causes_no_rumor() {
    var suspect = members.getFirst();
    var accusers = members.subList(10, 19).stream().map(member -> member.id().name()).toList();
    run(new ArrayList<>(accuse(suspect, accusers.subList(0, confirmed()))), 500_000_000L);

    var effects = new ArrayList<>(accuse(suspect, accusers));
    run(effects, 500_000_000L);

    // Probes of the suspect list only this node as the accuser.
    assertThat(accusations(effects, suspect))
        .filteredOn(passed -> passed.accusers().size() > 1)
        .isEmpty();
  }

  @Test
  void a_failure_triggers_twelve_extra_probes() {
    var effects = new ArrayList<>(step(new GossipInput.Check(members.getFirst().id().name())));
    while (state(members.getFirst()) == MemberState.ALIVE) {
      now = swim.wakeNanos();
      effects.clear();
      effects.addAll(tick());
    }

    assertThat(probed(effects)).hasSize(12);
  }

  @Test
  void every_member_verifies_if_few_are_trusted() {
    int few = View.VERIFIERS;
    var found = members.subList(few, 30);
    found.forEach(member -> accuse(member, List.of(SELF.id().name())));

    var effects = new ArrayList<GossipEffect>();
    var told = members.subList(0, few);
    told.forEach(member -> effects.addAll(accuse(member, List.of(OTHER.id().name()))));

    assertThat(probed(effects)).containsAll(told);
  }

  private static int confirmed() {
    return GossipOptions.lan().confirmations() + 1;
  }

  private List<GossipEffect> accuse(Member suspect, List<NodeName> accusers) {
    return packet(
        OTHER,
        new Packet.RumorsOnly(),
        new Rumor.Accused(suspect.id(), suspect.version(), MemberState.SUSPECT, accusers));
  }

  private static List<Rumor.Accused> accusations(List<GossipEffect> effects, Member about) {
    var accusations = new ArrayList<Rumor.Accused>();
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(_, var packet)) {
        for (Rumor rumor : packet.rumors()) {
          if (rumor instanceof Rumor.Accused accused && accused.about().equals(about.id())) {
            accusations.add(accused);
          }
        }
      }
    }
    return accusations;
  }

  private Set<Member> probed(List<GossipEffect> effects) {
    var others = new ArrayList<>(members);
    others.add(OTHER);
    var probed = new HashSet<Member>();
    for (Member member : others) {
      if (!bodies(sentTo(effects, member), Packet.Ping.class).isEmpty()) {
        probed.add(member);
      }
    }
    return probed;
  }

  private void run(List<GossipEffect> into, long nanos) {
    long until = now + nanos;
    while (swim.wakeNanos() < until) {
      now = Math.max(now, swim.wakeNanos());
      into.addAll(tick());
    }
    now = until;
  }
}
