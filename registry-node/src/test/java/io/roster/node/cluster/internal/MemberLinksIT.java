package io.roster.node.cluster.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.NodeSecrets;
import io.roster.node.internal.GossipSetup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MemberLinksIT {
  @Test
  void early_listeners_run_first_and_on_the_same_thread() throws Exception {
    var options = NodeOptions.loopback("a");
    var calls = new LinkedBlockingQueue<String>();
    try (var setup =
            new GossipSetup(options, NodeSecrets.of(options.security()), Optional.empty());
        var system = ProcessSystem.builder(setup.chooseId()).build();
        var transport =
            MemberLinks.bind(system.node(), options, NodeSecrets.of(options.security()));
        var gossip = setup.start(system.node(), Part.start(system, "gossip"), _ -> {});
        var links = MemberLinks.start(system, transport, gossip)) {
      links.beforeMonitors().subscribe(_ -> calls.add("early " + Thread.currentThread().getName()));

      links.open(_ -> calls.add("links " + Thread.currentThread().getName()));

      assertThat(List.of(calls.take(), calls.take()))
          .containsExactly("early links@a", "links links@a");
    }
  }
}
