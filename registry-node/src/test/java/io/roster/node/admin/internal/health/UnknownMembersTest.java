package io.roster.node.admin.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnknownMembersTest {

  private static final List<Member> KNOWN =
      List.of(member("a", 1, MemberState.ALIVE), member("b", 2, MemberState.DEAD));

  @Test
  void dead_members_count_as_known() {
    assertThat(UnknownMembers.of(KNOWN, List.of("a#1", "b#2"))).isEmpty();
  }

  @Test
  void other_names_and_other_incarnations_are_unknown() {
    assertThat(UnknownMembers.of(KNOWN, List.of("c#9", "a#1", "b#1")))
        .containsExactly(id("b", 1), id("c", 9));
  }

  private static Member member(String name, long incarnation, MemberState state) {
    return new Member(
        id(name, incarnation),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
        state,
        1,
        NodeMetadata.PLAIN);
  }

  private static NodeId id(String name, long incarnation) {
    return new NodeId(new NodeName(name), incarnation);
  }
}
