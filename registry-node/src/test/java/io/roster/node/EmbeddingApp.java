package io.roster.node;

import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;

/** An application that embeds nodes and relies on their shutdown hooks. */
final class EmbeddingApp {

  private EmbeddingApp() {}

  /** The first argument is the seed, the others are the names of the nodes. */
  public static void main(String[] args) throws Exception {
    System.setProperty("logback.configurationFile", "io/roster/node/cli/logback.xml");
    var seed = HostPort.parse(args[0]);
    for (var name : Arrays.asList(args).subList(1, args.length)) {
      var node =
          RosterNode.builder(NodeOptions.loopback(name, seed).withStore("memory"))
              .module(new CounterModule())
              .start();
      if (!node.awaitReady(Duration.ofSeconds(30))) {
        throw new IllegalStateException(node.view().readiness().failing().toString());
      }
    }
    System.out.println("{}");
    new CountDownLatch(1).await();
  }
}
