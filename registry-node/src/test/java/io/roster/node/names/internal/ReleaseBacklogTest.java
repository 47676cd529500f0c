package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.RegistrationId;
import java.util.HashSet;
import org.junit.jupiter.api.Test;

class ReleaseBacklogTest {
  @Test
  void every_release_comes_back_once() {
    var backlog = new ReleaseBacklog();
    var waiting = new HashSet<NamesMessage.Registered>();
    for (int i = 0; i < 3_000; i++) {
      var name = new ProcessName(" a 名\u2028 " + i + " ");
      var id = new RegistrationId(new NodeId(new NodeName("n"), 1 + i % 2), i);
      backlog.add(name, id);
      waiting.add(new NamesMessage.Registered(name, id));
    }

    while (!backlog.isEmpty()) {
      assertThat(backlog.take().allMatch(waiting::remove)).isTrue();
    }
    assertThat(waiting).isEmpty();
  }
}
