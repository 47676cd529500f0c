package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.server.CallResult;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Asynchronous calls whose first lookup finds a process that has exited. */
final class AsyncRetryIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final WorkerType<Tally.State, Tally.Message, String> TYPE =
      WorkerType.perId("tally", Tally.class, _ -> new Tally(""));

  @Test
  void the_next_process_gets_each_call_once_and_in_order() throws Exception {
    try (var a = RosterNode.start(NodeOptions.loopback("a"), TYPE);
        var b = RosterNode.start(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())), TYPE)) {
      await().atMost(TIMEOUT).until(() -> a.transport().peers().contains(b.id()));
      await().atMost(TIMEOUT).until(() -> b.transport().peers().contains(a.id()));

      // The old and the new process are each local for one caller, and remote for the other.
      long next = 0;
      for (RosterNode caller : List.of(a, b)) {
        for (RosterNode old : List.of(a, b)) {
          var tally = withStaleLookup(caller.worker(TYPE, "ada"), exited(old));
          var calls =
              LongStream.range(next, next + 20)
                  .mapToObj(i -> tally.<Integer>callAsync(to -> new Tally.Add(i, to), TIMEOUT))
                  .toList();
          for (var call : calls) {
            assertThat(call.join().orElseThrow().longValue()).isEqualTo(++next);
          }
        }
      }

      assertThat(a.worker(TYPE, "ada").call(Tally.Numbers::new, TIMEOUT).orElseThrow())
          .isEqualTo(LongStream.range(0, next).boxed().toList());
    }
  }

  private static Pid exited(RosterNode node) {
    Pid pid = node.system().spawn(_ -> {});
    await().atMost(TIMEOUT).until(() -> !node.system().isAlive(pid));
    return pid;
  }

  private static <M> WorkerRef<M> withStaleLookup(WorkerRef<M> worker, Pid stale) {
    var real = (NodeWorkerRef<M>) worker;
    return new NodeWorkerRef<>(
        real.system(),
        real.calls(),
        real.worker(),
        (name, gone, timeout) ->
            gone.isEmpty()
                ? CompletableFuture.completedFuture(new CallResult.Replied<>(stale))
                : real.locator().locate(name, gone, timeout));
  }
}
