package io.roster.testkit.drill.internal.lease;

import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.Split;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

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
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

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
      var nodes =
          IntStream.rangeClosed(1, last).mapToObj(node -> start(hosts, node, tokens)).toList();
      for (JvmNode node : nodes) {
        node.awaitReady(TIMEOUT);
      }
      progress.accept("opening leases");
      var holding = new CompletableFuture<String>();
      var verdict = new CompletableFuture<String>();
      JvmNode users =
          hosts.start(
              last + 1,
              users(hosts, token),
              line -> {
                if (line.equals(LeaseUsers.HOLDING)) {
                  holding.complete(line);
                } else if (line.startsWith(LeaseUsers.VERDICT)) {
                  verdict.complete(line.substring(LeaseUsers.VERDICT.length()));
                }
              });
      await(users, holding);
      progress.accept("beginning the fault");
      inject(hosts, nodes.getLast(), tokens);
      progress.accept("the fault is over");
      Thread.sleep(AFTERMATH);
      users.writeLine("stop");
      return LeaseVerdict.parse(await(users, verdict));
    }
  }

  private void inject(JvmHosts hosts, JvmNode victim, Path tokens) throws InterruptedException {
    switch (fault) {
      case KILL -> {
        victim.kill();
        Thread.sleep(hold);
        start(hosts, split.nodes(), tokens).awaitReady(TIMEOUT);
      }
      case PAUSE -> {
        victim.pause();
        Thread.sleep(hold);
        victim.resume();
      }
      case SPLIT -> {
        hosts.split(split);
        Thread.sleep(hold);
        hosts.heal();
      }
    }
  }

  private JvmNode start(JvmHosts hosts, int node, Path tokens) {
    var arguments =
        new ArrayList<>(
            List.of(
                "--client-owns=*",
                "--http-bind=" + hosts.gossip(node).host(),
                "--http-port=" + PortCaller.httpOf(hosts.gossip(node)).port(),
                "--http-tokens-file=" + tokens));
    if (voters > 0) {
      arguments.add("--quorum=" + NetnsHosts.firstNames(voters));
    }
    return hosts.start(node, hosts.launch(node, arguments), _ -> {});
  }

  private JvmLaunch users(JvmHosts hosts, Path token) {
    var arguments = new ArrayList<>(List.of(hosts.clientSecret().toString(), token.toString()));
    IntStream.rangeClosed(1, split.nodes())
        .forEach(node -> arguments.add(hosts.gossip(node).toString()));
    return JvmLaunch.of("users", LeaseUsers.class.getName(), arguments)
        .withSmallJvm(256)
        .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING));
  }

  private static String await(JvmNode users, CompletableFuture<String> line)
      throws InterruptedException {
    if (!Poll.everyMillis(50).until(TIMEOUT, line::isDone)) {
      throw new IllegalStateException("the holders do not reply%n%s".formatted(users.logTail()));
    }
    return line.join();
  }
}
