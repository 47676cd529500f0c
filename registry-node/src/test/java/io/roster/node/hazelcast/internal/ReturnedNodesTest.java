package io.roster.node.hazelcast.internal;

import static io.roster.node.hazelcast.internal.ViewRepairTest.gossip;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReturnedNodesTest {

  private static final List<Member> ALL = gossip("a#1 b#1 c#1");
  private static final List<String> ALONE = List.of("a#1");

  private long nowNanos;
  private final ReturnedNodes returned = new ReturnedNodes(() -> nowNanos);

  private void splitAndHeal(List<Member> others) {
    others.forEach(member -> returned.onDown(member.id(), ALL));
    nowNanos += 10 * ReturnedNodes.GRACE.toNanos();
    others.forEach(member -> returned.onUp(member.id()));
  }

  @Test
  void a_side_of_a_split_continues_for_a_limited_time() {
    splitAndHeal(ALL.subList(1, 3));

    nowNanos += ReturnedNodes.GRACE.toNanos() - 1;
    assertThat(returned.isMostOfOthers(ALL, ALONE)).isTrue();
    nowNanos++;
    assertThat(returned.isMostOfOthers(ALL, ALONE)).isFalse();
  }

  @Test
  void a_node_that_was_never_declared_dead_counts() {
    splitAndHeal(ALL.subList(1, 2));
    returned.onUp(ALL.getLast().id());

    assertThat(returned.isMostOfOthers(ALL, ALONE)).isFalse();
  }

  @Test
  void a_merge_ends_the_grace() {
    splitAndHeal(ALL.subList(1, 3));

    returned.onMerge();

    assertThat(returned.isMostOfOthers(ALL, ALONE)).isFalse();
  }
}
