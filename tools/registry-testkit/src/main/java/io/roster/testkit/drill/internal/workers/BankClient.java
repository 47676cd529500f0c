package io.roster.testkit.drill.internal.workers;

import com.google.gson.Gson;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.bank.AccountBook;
import io.roster.testkit.bank.BankClientMain;
import io.roster.testkit.bank.TransferResults;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.NodeReplies;
import java.util.Collections;
import java.util.List;

/** Controls a {@link BankClientMain} process. Failures are {@link IllegalStateException}s. */
public final class BankClient {
  private final NodeReplies replies = new NodeReplies();
  private final JvmNode program;

  /** Returns when the client is connected. */
  public BankClient(WorkerCluster cluster, String name, int host) throws InterruptedException {
    program = cluster.startClient(name, host, BankClientMain.class, this::on);
  }

  private void on(AgentLine line) {
    if (List.of(BankClientMain.ANSWER, BankClientMain.FAILED).contains(line.verb())) {
      replies.on(line);
    }
  }

  public String name() {
    return program.name();
  }

  public void startTransfers(long seed) throws InterruptedException {
    var _ = ask("transfer", seed, Boolean[].class);
  }

  /** How many transfers of each of its threads were acknowledged. */
  public List<Long> replies() throws InterruptedException {
    return ask("replies", 0, Long[].class);
  }

  /** Stops the transfers, and waits for the pending ones. */
  public List<TransferResults> finish() throws InterruptedException {
    return ask("finish", 0, TransferResults[].class);
  }

  /** Reads the first {@code accounts} accounts. */
  public List<AccountBook> read(int accounts) throws InterruptedException {
    return ask("read", accounts, AccountBook[].class);
  }

  public void startOrders(long beginMillis) throws InterruptedException {
    var _ = ask("start-orders", beginMillis, Boolean[].class);
  }

  /** Returns how many of the timers did not exist. */
  public int stopOrders() throws InterruptedException {
    return Collections.frequency(ask("stop-orders", 0, Boolean[].class), false);
  }

  private <T> List<T> ask(String verb, long number, Class<T[]> type) throws InterruptedException {
    var answer = replies.ask(program, verb, number).await(BankClientMain.COMMAND_MAX, name());
    if (answer.verb().equals(BankClientMain.FAILED)) {
      throw new IllegalStateException("%s: %s failed: %s".formatted(name(), verb, answer.word(1)));
    }
    return List.of(new Gson().fromJson(answer.word(1), type));
  }
}
