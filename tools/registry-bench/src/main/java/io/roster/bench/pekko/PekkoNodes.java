package io.roster.bench.pekko;

import com.typesafe.config.ConfigFactory;
import io.roster.bench.Effort;
import io.roster.bench.Harness;
import io.roster.bench.JvmKind;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;

/** The workloads of {@code roster bench remote} on Pekko, with its built-in serializers. */
final class PekkoNodes {

  /** The default queue of 3,072 messages would drop most of a round. */
  private static final String CONFIG =
      """
      pekko {
        loglevel = OFF, stdout-loglevel = OFF
        actor.provider = remote
        remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        remote.artery.advanced.outbound-message-queue-size = 1000000
      }
      """;

  private static final int CALLERS = 100;

  private PekkoNodes() {}

  private static final class Counter extends AbstractActor {
    private long count;

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(String.class, _ -> getSender().tell(count, ActorRef.noSender()))
          .matchAny(_ -> count++)
          .build();
    }
  }

  /** Takes the arguments of {@link PekkoProgram}. Without arguments, runs the remote node. */
  public static void main(String[] arguments) throws Exception {
    var system = ActorSystem.create("bench", ConfigFactory.load(ConfigFactory.parseString(CONFIG)));
    if (arguments.length == 0) {
      system.actorOf(Props.create(Counter.class, Counter::new), "counter");
      System.out.println(((ExtendedActorSystem) system).provider().getDefaultAddress());
      return;
    }
    try (var jvms =
        JvmCluster.open(
            Files.createTempDirectory("roster-bench"), line -> line.startsWith("pekko://"))) {
      String other =
          jvms.start(
                  JvmLaunch.of("pekko", PekkoNodes.class.getName(), List.of())
                      .withJvmOptions(JvmKind.PLAIN.withHeap(1_024)))
              .awaitReady(Harness.TIMEOUT);
      var counter =
          system
              .actorSelection(other + "/user/counter")
              .resolveOne(Harness.TIMEOUT)
              .toCompletableFuture()
              .get();
      for (String key : List.of(arguments).subList(1, arguments.length)) {
        ResultLines.print(key, measure(key, counter, Effort.valueOf(arguments[0])));
      }
    } finally {
      system.terminate();
    }
  }

  private static Rounds measure(String key, ActorRef counter, Effort effort) throws Exception {
    return switch (key) {
      case "remote_call_100" -> calls(effort, counter);
      case "remote_cast" -> rate(effort, 1, 200_000, count -> tell(counter, 1L, count));
      case "remote_cast_8" -> rate(effort, 8, 200_000, count -> tell(counter, 1L, count));
      case "remote_cast_kib" ->
          rate(effort, 1, 50_000, count -> tell(counter, new byte[1024], count));
      default -> throw new IllegalArgumentException("expected a workload, got: " + key);
    };
  }

  private static Rounds calls(Effort effort, ActorRef counter) throws Exception {
    int each = effort.count(50_000, CALLERS) / CALLERS;
    return effort.perSecondFromStart(
        Duration.parse(System.getProperty(PekkoPeer.WARM_UP)),
        each * CALLERS,
        () ->
            Harness.runThreads(CALLERS, _ -> IntStream.range(0, each).forEach(_ -> ask(counter))));
  }

  private static Rounds rate(Effort effort, int parties, int full, IntConsumer party)
      throws Exception {
    int each = effort.count(full, parties) / parties;
    return effort.perSecond(
        each * parties, () -> Harness.runThreads(parties, _ -> party.accept(each)));
  }

  private static void ask(ActorRef counter) {
    var _ = Patterns.ask(counter, "get", Harness.TIMEOUT).toCompletableFuture().join();
  }

  private static void tell(ActorRef counter, Object message, int count) {
    for (int i = 0; i < count; i++) {
      counter.tell(message, ActorRef.noSender());
    }
    ask(counter);
  }
}
