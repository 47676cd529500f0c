package io.roster.bench.names;

import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.core.identity.Pid;
import io.roster.core.server.CallResult;
import io.roster.core.server.ServerRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/** Three processes that keep looking up, calling and registering while another node fails. */
final class Bystanders {

  private static final Duration PAUSE = Duration.ofMillis(5);

  private final Registrar registrar;
  private final List<CompletableFuture<Double>> waits;
  private volatile boolean isOver;

  /** Starts them. The owners of {@code lasting} and of the name {@code server} must survive. */
  Bystanders(Registrar registrar, NameRange lasting, String server) {
    this.registrar = registrar;
    ServerRef<BenchServer.Message> other = registrar.names.ref(server);
    Pid owner = Harness.idle(registrar.system);
    String prefix = "by-" + Integer.toHexString(server.hashCode()) + "-";
    waits =
        List.of(
            repeat(i -> lookUp(lasting, i % lasting.size())),
            repeat(_ -> call(other)),
            repeat(i -> registrar.registerAndUnregister(NameRounds.name(prefix, i), owner)));
  }

  /** Stops them, and returns the longest lookup, call and registration in seconds. */
  double[] stop() throws Exception {
    isOver = true;
    var longest = new double[waits.size()];
    for (int i = 0; i < longest.length; i++) {
      longest[i] = waits.get(i).get(Harness.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    return longest;
  }

  private boolean lookUp(NameRange range, int position) {
    var name = range.get(position);
    return registrar.names.whereis(name).isPresent() || registrar.fail("the lookup of " + name);
  }

  private boolean call(ServerRef<BenchServer.Message> server) {
    var result = server.call(BenchServer.Get::new, Harness.TIMEOUT);
    return result instanceof CallResult.Replied<?> || registrar.fail(result);
  }

  /** A wait runs from one success to the next, so it includes failures and pauses of the JVM. */
  private CompletableFuture<Double> repeat(IntPredicate step) {
    var result = new CompletableFuture<Double>();
    var _ =
        registrar.system.spawn(
            _ -> {
              double longest = 0;
              long due = System.nanoTime();
              for (int i = 0; !isOver; i++) {
                boolean isDone = step.test(i);
                longest = Math.max(longest, Harness.secondsSince(due));
                due = isDone ? System.nanoTime() + PAUSE.toNanos() : due;
                Thread.sleep(PAUSE);
              }
              result.complete(longest);
            });
    return result;
  }
}
