package io.roster.junit;

import static io.roster.junit.Owners.eventually;
import static io.roster.junit.Owners.idle;
import static io.roster.junit.Owners.kill;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.node.RosterNode;
import io.roster.node.groups.GroupEvent;
import io.roster.node.groups.GroupResult;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;

/** Process groups and topics. Node a watches the members of node b. */
class GroupsTest {

  @AutoClose private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode b;
  private final BlockingQueue<Object> heard = new LinkedBlockingQueue<>();
  private final Pid listener;
  private final Pid member;

  GroupsTest(Mode mode) {
    cluster = mode.start(3);
    a = cluster.node("a");
    b = cluster.node("b");
    member = idle(b);
    listener =
        a.system()
            .spawn(
                self -> {
                  while (true) {
                    heard.add(self.receive());
                  }
                });
  }

  @ModeTest
  void a_member_counts_once_for_each_join_on_all_nodes_and_clients_until_it_ends()
      throws InterruptedException {
    var joined = new GroupEvent.Joined("default", "g", List.of(member));
    var left = new GroupEvent.Left("default", "g", List.of(member));
    assertThat(a.groups().monitor("g", listener)).isEmpty();
    assertThat(a.groups().join("g", member)).isEqualTo(GroupResult.NOT_LOCAL);
    assertThat(b.groups().leave("g", member)).isEqualTo(GroupResult.NOT_JOINED);

    for (int i = 0; i < 2; i++) {
      b.groups().join("g", member);
      assertThat(heard.take()).isEqualTo(joined);
    }
    assertThat(a.groups().members("g")).containsExactly(member, member);
    assertThat(a.groups().localMembers("g")).isEmpty();
    assertThat(a.groups().scope("other").members("g")).isEmpty();

    b.groups().leave("g", member);
    assertThat(heard.take()).isEqualTo(left);
    assertThat(cluster.client("c").members("g")).containsExactly(member);

    kill(b, member);
    assertThat(heard.take()).isEqualTo(left);
    eventually(() -> cluster.nodes().forEach(it -> assertThat(it.groups().groups()).isEmpty()));
  }

  @ModeTest(cases = {"kill", "leave"})
  void members_end_with_their_node(String fault) {
    b.groups().join("g", member);
    cluster.settle();
    assertThat(a.groups().monitor("g", listener)).containsExactly(member);

    if (fault.equals("kill")) {
      cluster.kill("b");
    } else {
      cluster.leave("b");
    }

    assertThat(heard).containsExactly(new GroupEvent.Left("default", "g", List.of(member)));
    assertThat(cluster.client("a").members("g")).isEmpty();
    assertThat(cluster.addNode("b").groups().members("g")).isEmpty();
  }

  /** Groups need no quorum, and their members do not end without it. */
  @ModeTest
  void each_side_of_a_split_has_its_own_members_until_the_heal() {
    a.groups().join("g", listener);
    b.groups().join("g", member);

    cluster.split("b");
    Pid late = idle(b);
    b.groups().join("g", late);

    assertThat(a.groups().members("g")).containsExactly(listener);
    assertThat(b.groups().members("g")).containsExactlyInAnyOrder(member, late);

    cluster.heal();

    for (RosterNode node : cluster.nodes()) {
      assertThat(node.groups().members("g")).containsExactlyInAnyOrder(listener, member, late);
    }
  }

  @ModeTest
  void a_subscriber_gets_each_publication_once_and_in_order_with_the_other_messages() {
    a.topics().subscribe("t", listener);
    a.topics().subscribe("t", listener);
    cluster.settle();

    b.system()
        .spawn(
            self -> {
              for (int i = 0; i < 200; i += 2) {
                b.topics().publish("t", i);
                self.send(listener, i + 1);
              }
            });
    eventually(() -> assertThat(heard).contains(199));
    a.topics().unsubscribe("t", listener);
    b.topics().publish("t", "late");
    cluster.settle();

    assertThat(List.copyOf(heard)).isEqualTo(IntStream.range(0, 200).boxed().toList());
  }
}
