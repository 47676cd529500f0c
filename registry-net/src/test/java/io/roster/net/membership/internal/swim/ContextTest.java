package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class ContextTest {

  private static final long INTERVAL = GossipOptions.lan().gossipInterval().toNanos();

  private final Context context = context();

  @Test
  void a_few_rumors_are_sent_once_per_interval() {
    spread(5);
    pass();

    assertThat(sent()).isOne();
    assertThat(context.agenda.nextNanos()).isEqualTo(context.nowNanos + INTERVAL);
  }

  @Test
  void a_backlog_is_sent_in_portions() {
    spread(1_000);
    pass();

    assertThat(sent()).isOne();
    assertThat(context.agenda.nextNanos()).isEqualTo(context.nowNanos + INTERVAL / 12);
  }

  @Test
  void a_growing_backlog_advances_the_timer() {
    spread(1);
    pass();
    spread(1_000);

    assertThat(context.agenda.nextNanos()).isEqualTo(context.nowNanos + INTERVAL / 12);
  }

  @Test
  void without_portions_a_backlog_waits_for_the_interval() {
    var plain = context(lan -> lan.without(Extension.PORTIONS));
    plain.nowNanos = 7 * INTERVAL + 1;
    spread(plain, 1_000);
    long first = plain.agenda.nextNanos();
    plain.nowNanos = first;
    plain.agenda.runNext(first);

    assertThat(first).isBetween(7 * INTERVAL + 2, 8 * INTERVAL + 1);
    assertThat(plain.agenda.nextNanos()).isEqualTo(first + INTERVAL);
  }

  @Test
  void without_neighbours_all_recipients_are_random() {
    var plain = context(lan -> lan.without(Extension.NEIGHBOURS));
    var next = OneMachine.member("t1", 1, 0);
    plain.table.put(next, 0);
    for (int i = 0; i < 1_000; i++) {
      plain.table.put(OneMachine.member("n" + i, 1, 0), 0);
    }
    spread(plain, 1);

    plain.gossip();

    assertThat(recipients(plain)).hasSize(3).doesNotContain(next.gossipAddress());
  }

  @Test
  void the_next_two_live_members_alternate_as_recipients() {
    for (int i = 0; i < 50; i++) {
      context.table.put(OneMachine.member("n" + i, 1, 0), 0);
    }
    var first = OneMachine.member("t1", 1, 0);
    var third = OneMachine.member("t3", 1, 0);
    context.table.put(first, 0);
    context.table.put(dead(OneMachine.member("t2", 1, 0)), 0);
    context.table.put(third, 0);
    spread(1);

    context.gossip();
    assertThat(recipients()).hasSize(3).contains(first.gossipAddress());
    context.gossip();
    assertThat(recipients()).hasSize(3).contains(third.gossipAddress());
    context.gossip();
    assertThat(recipients()).contains(first.gossipAddress());
  }

  private static Member dead(Member member) {
    return new Member(
        member.id(), member.gossipAddress(), MemberState.DEAD, member.version(), member.metadata());
  }

  private List<InetSocketAddress> recipients() {
    return recipients(context);
  }

  private static List<InetSocketAddress> recipients(Context context) {
    return context.drainEffects().stream()
        .filter(GossipEffect.Send.class::isInstance)
        .map(effect -> ((GossipEffect.Send) effect).to())
        .toList();
  }

  private void spread(int count) {
    spread(context, count);
  }

  private static void spread(Context context, int count) {
    for (int i = 0; i < count; i++) {
      context.spread(
          OneMachine.accused(OneMachine.member("about" + i, 1, 0), 0, MemberState.SUSPECT));
    }
  }

  private void pass() {
    assertThat(context.agenda.runNext(context.nowNanos)).isTrue();
  }

  private long sent() {
    return context.drainEffects().stream().filter(GossipEffect.Send.class::isInstance).count();
  }

  private static Context context() {
    return context(lan -> lan);
  }

  private static Context context(UnaryOperator<GossipOptions> change) {
    var random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    var self = OneMachine.SELF;
    var table = new MemberTable(self.id().name(), MemberTable.Base.EMPTY, random);
    table.put(self, 0);
    table.put(OneMachine.PEER, 0);
    return new Context(self.id(), change.apply(GossipOptions.lan()), table, random);
  }
}
