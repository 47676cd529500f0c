package io.roster.testkit.drill.internal.lease;

import io.roster.node.config.HostPort;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.internal.LeaseStage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Kills, pauses or cuts off nodes while healthy programs outside the cluster hold leases.
 *
 * <p>Two Java and two HTTP programs for each node hold names through leases of 10 s, and compete in
 * pairs for a lock. Each node is watched for missing names, and {@code users.log} lists every loss.
 * An HTTP holder counts as a leader until one time to live after it sent its last confirmed
 * renewal, and a Java holder while {@code isAlive()}.
 *
 * @param split a kill or pause uses only its number of nodes, and hits the last one
 * @param voters how many nodes vote, from the first one on; zero without a quorum
 * @param hold how long the fault lasts. A killed node is started again then
 */
public record LeaseDrill(Fault fault, Split split, int voters, Duration hold) {
  /** A lease that the end of the fault has harmed is lost by then. */
  private static final Duration AFTERMATH = LeaseUsers.TTL.plusSeconds(2);

  /** What happens to the nodes. */
  public enum Fault {
    KILL,
    PAUSE,
    SPLIT
  }

  /** {@code openHosts} gets the number of hosts. */
  public LeaseVerdict run(Path logs, IntFunction<JvmHosts> openHosts, Consumer<String> progress)
      throws IOException, InterruptedException {
    int last = split.nodes();
    try (var hosts = openHosts.apply(last + 1)) {
      Path tokens = logs.resolve("http-tokens.jsonl");
      Path token = Files.createTempFile(logs, "http-token", "");
      Files.writeString(
          token,
          HttpTokens.issue(tokens, "drill", List.of(Verb.values()), List.of("*"), List.of()));
      progress.accept("starting %d nodes".formatted(last));
      var stage =
          new LeaseStage(hosts, voters, node -> httpFlags(hosts.gossip(node), tokens), List.of());
      stage.start(last);
      progress.accept("opening leases");
      JvmNode users =
          stage.startUsers("users", LeaseUsers.class, stage.numbers(), token.toString());
      progress.accept("beginning the fault");
      inject(hosts, stage, last);
      progress.accept("the fault is over");
      Thread.sleep(AFTERMATH);
      return LeaseVerdict.parse(stage.ask(users, "verdict").word(1));
    }
  }

  private void inject(JvmHosts hosts, LeaseStage stage, int victim) throws InterruptedException {
    switch (fault) {
      case KILL -> {
        stage.node(victim).kill();
        Thread.sleep(hold);
        stage.restart(victim);
      }
      case PAUSE -> stage.pause(victim, hold);
      case SPLIT -> {
        hosts.split(split);
        Thread.sleep(hold);
        hosts.heal();
      }
    }
  }

  private static List<String> httpFlags(HostPort gossip, Path tokens) {
    return List.of(
        "--http-bind=" + gossip.host(),
        "--http-port=" + PortCaller.httpOf(gossip).port(),
        "--http-tokens-file=" + tokens);
  }
}
