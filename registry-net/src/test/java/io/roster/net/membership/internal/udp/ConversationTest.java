package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.StreamMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConversationTest {

  private static final NodeName NAME = new NodeName("a");
  private static final NodeId ID = new NodeId(NAME, 1);
  private static final Member MEMBER =
      new Member(ID, GossipNodes.loopback(9), MemberState.ALIVE, 0, NodeMetadata.PLAIN);

  private static final StreamMessage PROBE = new StreamMessage.Probe(ID, NAME);
  private static final StreamMessage ALIVE = new StreamMessage.Alive(ID);
  private static final StreamMessage COMPARE =
      new StreamMessage.Compare(MEMBER, new StreamMessage.Digest(1, 1));
  private static final StreamMessage SAME = new StreamMessage.Same();
  private static final StreamMessage VERSIONS = new StreamMessage.Versions(ID, List.of());
  private static final StreamMessage ROWS = new StreamMessage.Rows(ID, List.of(), List.of());
  private static final StreamMessage WHO_IS = new StreamMessage.WhoIs(NAME);
  private static final StreamMessage THIS_IS = new StreamMessage.ThisIs(List.of());
  private static final List<StreamMessage> ALL =
      List.of(PROBE, ALIVE, COMPARE, SAME, VERSIONS, ROWS, WHO_IS, THIS_IS);

  /** This side's first message if any, the peer's messages so far, and its valid next messages. */
  record Point(List<StreamMessage> first, List<StreamMessage> said, List<StreamMessage> due) {
    Conversation reached() {
      var conversation =
          first.isEmpty() ? Conversation.accepted() : Conversation.beganWith(first.getFirst());
      assertThat(said).allMatch(conversation::accept);
      return conversation;
    }
  }

  static Stream<Point> points() {
    return Stream.of(
        new Point(List.of(), List.of(), List.of(PROBE, COMPARE, WHO_IS)),
        new Point(List.of(), List.of(PROBE), List.of()),
        new Point(List.of(), List.of(WHO_IS), List.of()),
        new Point(List.of(), List.of(COMPARE), List.of(ROWS)),
        new Point(List.of(), List.of(COMPARE, ROWS), List.of()),
        new Point(List.of(PROBE), List.of(), List.of(ALIVE)),
        new Point(List.of(PROBE), List.of(ALIVE), List.of()),
        new Point(List.of(COMPARE), List.of(), List.of(SAME, VERSIONS, ROWS)),
        new Point(List.of(COMPARE), List.of(SAME), List.of()),
        new Point(List.of(COMPARE), List.of(ROWS), List.of()),
        new Point(List.of(COMPARE), List.of(VERSIONS), List.of(ROWS)),
        new Point(List.of(COMPARE), List.of(VERSIONS, ROWS), List.of()),
        new Point(List.of(WHO_IS), List.of(), List.of(THIS_IS)),
        new Point(List.of(WHO_IS), List.of(THIS_IS), List.of()));
  }

  @ParameterizedTest
  @MethodSource("points")
  void only_expected_messages_are_accepted(Point point) {
    assertThat(ALL.stream().filter(message -> point.reached().accept(message)))
        .containsExactlyInAnyOrderElementsOf(point.due());
  }

  @ParameterizedTest
  @MethodSource("points")
  void a_key_command_must_be_the_first_message(Point point) {
    assertThat(point.reached().expectsKeyCommand()).isEqualTo(point.due().contains(WHO_IS));
  }

  @Test
  void no_message_may_follow_a_key_command() {
    var conversation = Conversation.accepted();
    conversation.acceptKeyCommand();

    assertThat(conversation.expectsKeyCommand()).isFalse();
    assertThat(ALL).noneMatch(conversation::accept);
  }

  @Test
  void an_unexpected_message_does_not_change_the_state() {
    var conversation = Conversation.accepted();

    assertThat(conversation.accept(ROWS)).isFalse();
    assertThat(conversation.accept(COMPARE)).isTrue();
  }

  @Test
  void only_a_sync_expects_a_large_reply() {
    assertThat(Conversation.beganWith(COMPARE).expectsView()).isTrue();
    assertThat(Conversation.beganWith(PROBE).expectsView()).isFalse();
    assertThat(Conversation.beganWith(WHO_IS).expectsView()).isFalse();
  }
}
