package io.roster.bench.store;

import static io.roster.bench.Harness.TIMEOUT;

import io.roster.bench.StoredCounter;
import io.roster.bench.StoredCounter.Increment;
import io.roster.bench.StoredCounter.Total;
import io.roster.bench.load.CounterCalls;
import io.roster.bench.load.Figures;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Tally;
import io.roster.core.server.CallResult;
import io.roster.node.RosterNode;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** A JVM with a node for exactly-once calls, reliable sends and durable timers. */
final class OnceNode implements CounterCalls {
  private static final WorkerType<Total, Increment, String> ONCE =
      WorkerType.perId("once", StoredCounter.class, _ -> new StoredCounter()).withExactlyOnce();
  private static final Duration SINGLE_GAP = Duration.ofMillis(47);

  private final RosterNode node;
  private final LoadServer server;
  private final AlarmProbe alarms;
  private final Tally plain;
  private final Tally once;
  private final Tally accounts;

  private OnceNode(RosterNode node, int callers) {
    this.node = node;
    this.server = new LoadServer(this, callers);
    this.alarms = new AlarmProbe(node);
    this.plain = new Tally("plain-", callers, false);
    this.once = new Tally("once-", callers, false);
    this.accounts = new Tally("account-", callers, false);
  }

  /** Takes the arguments of a node of a load cluster. */
  public static void main(String[] arguments) throws Exception {
    var node = StoreNode.start(arguments, List.of(ONCE, PayingCounter.TYPE, AlarmClock.TYPE));
    new OnceNode(node, Integer.parseInt(arguments[2])).serve();
  }

  private void serve() throws Exception {
    var tallies = Map.of("plain", plain, "once", once, "transfers", accounts);
    tallies.forEach(
        (kind, tally) -> {
          server.on(kind, time -> server.callOwn(tally, Duration.parse(time)));
          server.on(kind + "-alone", time -> server.callOwnAlone(tally, Duration.parse(time)));
        });
    var spread = new Tally("spread-", 1_000, false);
    server.on("members", count -> StoreNode.awaitRing(node, spread, Integer.parseInt(count)));
    server.on("seed", id -> alarms.seed(id, false));
    server.on("seed-timer", id -> alarms.seed(id, true));
    server.on("timers", ids -> alarms.shareWithTimer(Integer.parseInt(ids)));
    server.on("burst", ids -> lateness(ids, Duration.ZERO, 100));
    server.on("singles", ids -> lateness(ids, SINGLE_GAP, 99));

    server.serve("127.0.0.1:" + node.gossipAddress().getPort());
  }

  private double lateness(String ids, Duration gap, int percentile) throws Exception {
    return Figures.percentile(alarms.lateness(Integer.parseInt(ids), gap), percentile);
  }

  /** For accounts, it returns when every credit has been handled. */
  @Override
  public void increment(Tally tally, List<IntSupplier> callers) throws Exception {
    StoreNode.run(node, callers, index -> tally.replied(index, call(tally, index).orElseThrow()));
    if (tally.equals(accounts)) {
      var _ = Polling.await("one credit for each transfer", this::isAllCredited);
    }
  }

  private CallResult<Long> call(Tally tally, int index) {
    if (tally.equals(accounts)) {
      String payee = tally.id(payeeOf(index));
      return node.worker(PayingCounter.TYPE, tally.id(index))
          .call(reply -> new PayingCounter.Transfer(payee, reply), TIMEOUT);
    }
    return node.worker(tally.equals(once) ? ONCE : StoreNode.COUNTER, tally.id(index))
        .call(Increment::new, TIMEOUT);
  }

  private int payeeOf(int index) {
    return (index + 1) % accounts.size();
  }

  private boolean isAllCredited() {
    List<PayingCounter.Counts> counts =
        AlarmProbe.all(
            accounts.size(),
            i ->
                node.worker(PayingCounter.TYPE, accounts.id(i))
                    .<PayingCounter.Counts>callAsync(PayingCounter.Read::new, TIMEOUT));
    return IntStream.range(0, counts.size())
        .allMatch(i -> counts.get(i).transfers() == counts.get(payeeOf(i)).credits());
  }
}
