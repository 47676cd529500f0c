package io.roster.testkit.compatibility.program;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * A client of {@link Ledgers}. Arguments: {@code write|read ADDRESSES WORKER...}
 *
 * <p>It prints lines of {@code EVENT WORKER NUMBER}. A writer prints {@code acknowledged} or {@code
 * unknown} until it is killed. A reader prints {@code stored} and exits.
 */
public final class LedgerClient {

  /** A worker whose name ends so gets this many writes, and then none. */
  public static final String IDLE = "idle";

  public static final int IDLE_WRITES = 10;

  /** A worker whose name ends so is passivated between its writes. */
  public static final String RARE = "rare";

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_DEADLINE = Duration.ofMinutes(2);

  private final RosterClient client;
  private final String worker;
  private long sent;
  private int acknowledged;

  private LedgerClient(RosterClient client, String worker) {
    this.client = client;
    this.worker = worker;
  }

  public static void main(String[] args) throws InterruptedException {
    var workers = List.of(args).subList(2, args.length);
    try (var client = connect(args[1])) {
      var ledgers = workers.stream().map(worker -> new LedgerClient(client, worker)).toList();
      if (args[0].equals("read")) {
        ledgers.forEach(LedgerClient::read);
        return;
      }
      var threads = Executors.newScheduledThreadPool(ledgers.size());
      for (var ledger : ledgers) {
        long delayMillis = ledger.worker.endsWith(RARE) ? 4_000 : 200;
        var _ = threads.scheduleWithFixedDelay(ledger::write, 0, delayMillis, MILLISECONDS);
      }
      Thread.currentThread().join();
    }
  }

  private static RosterClient connect(String addresses) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(READ_DEADLINE)
        .ignoreExceptions()
        .until(() -> RosterClient.connect(addresses, new Ledgers()), _ -> true);
  }

  /** Never sends a number again, so each can be stored at most once. */
  private void write() {
    if (worker.endsWith(IDLE) && acknowledged == IDLE_WRITES) {
      return;
    }
    long number = ++sent;
    CallResult<Long> result = call(reply -> new Ledgers.Add(number, reply));
    if (result instanceof CallResult.Replied<Long>) {
      acknowledged++;
      print("acknowledged", number);
    } else {
      System.err.println(worker + ": " + result);
      print("unknown", number);
    }
  }

  private void read() {
    Book book =
        await(worker)
            .pollDelay(Duration.ZERO)
            .atMost(READ_DEADLINE)
            .until(() -> call(Ledgers.Read::new), CallResult.Replied.class::isInstance)
            .orElseThrow();
    if (!book.equals(Book.of(worker, book.numbersInOrder()))) {
      throw new IllegalStateException("expected an intact book of " + worker + ", got: " + book);
    }
    book.numbersInOrder().forEach(number -> print("stored", number));
  }

  private <R> CallResult<R> call(Function<ReplyTo<R>, Ledgers.Message> request) {
    for (var type : Ledgers.WITH_IDS) {
      if (worker.startsWith(type.alias() + "/")) {
        var id = worker.substring(type.alias().length() + 1);
        return client.worker(type, id).call(request, CALL_TIMEOUT);
      }
    }
    return client.call(ClientTarget.global(worker), request, CALL_TIMEOUT);
  }

  private void print(String event, long number) {
    System.out.println(event + " " + worker + " " + number);
  }
}
