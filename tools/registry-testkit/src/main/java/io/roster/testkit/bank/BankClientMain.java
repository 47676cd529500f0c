package io.roster.testkit.bank;

import com.google.gson.Gson;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.agent.ClientAgent;
import io.roster.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * A client of the bank. Each command on standard input has a request id and a number, and is
 * answered with JSON or with a failure.
 */
public final class BankClientMain {
  public static final String ANSWER = "answer";
  public static final String FAILED = "failed";

  /** The longest time that a command takes, if its calls keep their timeout. */
  public static final Duration COMMAND_MAX = Tellers.CALL_TIMEOUT.plusSeconds(30);

  private final Workers workers;
  private final Tellers tellers;

  private BankClientMain(Workers workers, String name) {
    this.workers = workers;
    this.tellers = new Tellers(workers, name);
  }

  /** Takes the arguments of {@link ClientAgent}. */
  public static void main(String[] arguments) throws IOException {
    try (var client = ClientAgent.builder(arguments).module(BankAccount.TYPE).open()) {
      ClientAgent.serve(client, new BankClientMain(client, arguments[0])::on);
    }
  }

  private void on(AgentLine line) {
    try {
      String json = new Gson().toJson(perform(line.verb(), line.longNumber(1)));
      AgentLine.print(ANSWER, line.word(0), json);
    } catch (RuntimeException e) {
      AgentLine.print(FAILED, line.word(0), e.toString().replaceAll("\\s+", " "));
    }
  }

  private List<?> perform(String verb, long number) {
    var withOrder = IntStream.range(0, BankPlan.ACCOUNTS).filter(BankPlan::hasOrder);
    return switch (verb) {
      case "transfer" -> {
        tellers.start(number);
        yield List.of();
      }
      case "replies" -> tellers.replies();
      case "finish" -> tellers.finish();
      case "read" ->
          this.<AccountBook>callAll(
              IntStream.range(0, (int) number), (_, reply) -> new BankAccount.Read(reply));
      case "start-orders" ->
          this.<Boolean>callAll(
              withOrder,
              (account, reply) ->
                  new BankAccount.StartOrder(BankPlan.order(account, number), reply));
      case "stop-orders" ->
          this.<Boolean>callAll(withOrder, (_, reply) -> new BankAccount.StopOrder(reply));
      default ->
          throw new IllegalArgumentException("expected a command of the drill, got: " + verb);
    };
  }

  private <R> List<R> callAll(
      IntStream accounts, BiFunction<Integer, ReplyTo<R>, BankAccount.Message> request) {
    List<CompletableFuture<CallResult<R>>> calls =
        accounts
            .mapToObj(
                account ->
                    workers
                        .worker(BankAccount.TYPE, String.valueOf(account))
                        .<R>callAsync(reply -> request.apply(account, reply), Tellers.CALL_TIMEOUT))
            .toList();
    return calls.stream().map(call -> call.join().orElseThrow()).toList();
  }
}
