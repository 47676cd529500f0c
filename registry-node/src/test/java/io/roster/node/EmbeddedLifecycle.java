package io.roster.node;

import io.roster.core.identity.ProcessName;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.time.Duration;

/** Embedded nodes with workers, of which one leaves and another one joins. */
final class EmbeddedLifecycle {

  private static final int WORKERS = 50;

  private EmbeddedLifecycle() {}

  public static void main(String[] args) throws Exception {
    System.setProperty("logback.configurationFile", "io/roster/node/warnings.xml");
    try (var a = start("a");
        var _ = start("b", HostPort.of(a.gossipAddress()))) {
      for (int i = 0; i < WORKERS; i++) {
        var name = new ProcessName("counter-" + i);
        a.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(i)).orElseThrow();
      }
      start("c", HostPort.of(a.gossipAddress())).leave();
      start("d", HostPort.of(a.gossipAddress())).leave();
    }
  }

  private static RosterNode start(String name, HostPort... seeds) throws Exception {
    var node =
        RosterNode.builder(NodeOptions.loopback(name, seeds).withStore("memory"))
            .module(new CounterModule())
            .start();
    if (!node.awaitReady(Duration.ofSeconds(60))) {
      throw new IllegalStateException(node.view().readiness().failing().toString());
    }
    return node;
  }
}
