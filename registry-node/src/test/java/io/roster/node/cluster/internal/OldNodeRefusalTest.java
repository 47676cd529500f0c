package io.roster.node.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OldNodeRefusalTest {
  @Test
  void a_log_refuses_old_nodes_except_while_one_keeps_running() {
    var timers = new ArrayList<Runnable>();
    var oldest = new AtomicInteger();
    var refusal =
        new OldNodeRefusal(
            (_, task) -> {
              timers.add(task);
              return () -> true;
            },
            oldest::set);
    refusal.followLog(8);
    refusal.require(3);
    refusal.on(new MemberEvent.Up(old(1)));
    assertThat(oldest).hasValue(8);

    timers.forEach(Runnable::run);
    assertThat(oldest).hasValue(3);
    refusal.on(new MemberEvent.Down(old(1)));
    refusal.on(new MemberEvent.Up(old(1)));
    assertThat(oldest).as("after a cut").hasValue(3);

    refusal.on(new MemberEvent.Down(old(1)));
    refusal.on(new MemberEvent.Up(old(2)));
    assertThat(oldest).as("after a restart").hasValue(8);
  }

  @Test
  void a_log_with_a_version_refuses_even_an_old_node_that_keeps_running() {
    var oldest = new AtomicInteger();
    var refusal =
        new OldNodeRefusal(
            (_, task) -> {
              task.run();
              return () -> true;
            },
            oldest::set);
    refusal.on(new MemberEvent.Up(old(1)));
    refusal.followLog(8);
    assertThat(oldest).hasValue(2);

    refusal.followLog(9);
    assertThat(oldest).hasValue(9);
  }

  private static Member old(long incarnation) {
    return new Member(
        new NodeId(new NodeName("old"), incarnation),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        MemberState.ALIVE,
        0,
        NodeMetadata.PLAIN);
  }
}
