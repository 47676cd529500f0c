package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.junit.Owners;
import io.roster.junit.TestCluster;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Group;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.RosterNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;

/** The test's thread stands for the I/O thread of a client's connection. */
class GroupMembersTest {
  private static final Group FIRST_PART = new Group("large", true, Optional.empty());

  @AutoClose private final TestCluster cluster;
  private final GroupMembers groups;
  private final GroupMembers.OfClient client;
  private final List<Pid> members;

  /** The request and the reply of version 9. */
  record OldGroup(String name) {}

  record OldMembers(List<Pid> pids) {}

  GroupMembersTest(Mode mode) {
    cluster = mode.start(3);
    RosterNode node = cluster.node("a");
    members = Stream.generate(() -> Owners.idle(node)).limit(GroupMembers.PART + 1).toList();
    members.forEach(it -> node.groups().join("large", it));
    node.groups().join("small", members.getFirst());
    groups = RegistryService.of(node.system()).directory().groups;
    client = groups.new OfClient();
  }

  @ModeTest
  void a_large_group_is_read_in_parts_unless_the_client_is_of_version_9() throws Exception {
    assertThat(cluster.client("a").members("large")).isEqualTo(members);
    assertThat(replyOf(client.list(FIRST_PART)))
        .isEqualTo(new RegistryReply.Members(members.subList(0, GroupMembers.PART), true));

    var whole = new RegistryReply.Members(members, false);
    Group old = convert(new OldGroup("large"), OldGroup.class, Group.class);
    assertThat(replyOf(client.list(old))).isEqualTo(whole);
    assertThat(convert(whole, RegistryReply.Members.class, OldMembers.class).pids())
        .isEqualTo(members);

    assertThat(convert(FIRST_PART, Group.class, OldGroup.class).name()).isEqualTo("large");
    assertThat(convert(new OldMembers(members), OldMembers.class, RegistryReply.Members.class))
        .isEqualTo(whole);
  }

  @ModeTest
  void large_lists_wait_for_their_turns_up_to_a_limit_and_small_ones_do_not() throws Exception {
    var release = new CompletableFuture<Boolean>();
    for (int turn = 0; turn < ListTurns.OF_NODE; turn++) {
      var taken = new CompletableFuture<Boolean>();
      Thread.startVirtualThread(() -> groups.inTurn(() -> taken.complete(true) && release.join()));
      taken.join();
    }
    try {
      var waiting =
          Stream.generate(() -> client.list(FIRST_PART)).limit(GroupMembers.WAITING_MAX).toList();

      assertThat(waiting).noneMatch(CompletableFuture::isDone);
      assertThat(replyOf(client.list(FIRST_PART)))
          .isInstanceOfSatisfying(
              RegistryReply.Failed.class,
              it -> assertThat(it.problem()).isEqualTo(RegistryReply.Problem.FULL));
      assertThat(client.list(new Group("small", true, Optional.empty()))).isCompleted();
      assertThat(groups.new OfClient().list(FIRST_PART)).isNotDone();

      client.close();
      release.complete(true);
      assertThat(replyOf(waiting.getLast())).isInstanceOf(RegistryReply.Failed.class);
    } finally {
      release.complete(true);
    }
  }

  private static RegistryReply replyOf(CompletableFuture<ByteString> reply) throws WireException {
    return RegistryWire.REPLIES.decode(reply.join());
  }

  private static <A, B> B convert(A value, Class<A> from, Class<B> to) throws WireException {
    return new RegistryWire<>(to).decode(new RegistryWire<>(from).encode(value));
  }
}
