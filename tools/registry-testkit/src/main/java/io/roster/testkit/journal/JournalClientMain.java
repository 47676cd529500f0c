package io.roster.testkit.journal;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.agent.ClientAgent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes consecutive numbers to all journals in parallel, retries each until it is acknowledged,
 * reads the journals, and prints the results. Commands on standard input: {@code write MILLIS},
 * {@code finish}, {@code read}.
 */
public final class JournalClientMain {

  private final List<JournalCaller> callers;
  private final List<Thread> threads = new ArrayList<>();

  private JournalClientMain(String writer, List<String> journals, RosterClient client) {
    this.callers =
        journals.stream().map(journal -> new JournalCaller(client, writer, journal)).toList();
  }

  /** Takes the arguments of {@link ClientAgent}, and then the number of declared journals. */
  public static void main(String[] arguments) throws IOException {
    var types =
        MessageTypes.builder().register(JournalModule.MESSAGES, Journal.Message.class).build();
    try (var client = ClientAgent.builder(arguments).types(types).open()) {
      var journals = JournalModule.allNames(Integer.parseInt(arguments[4]));
      ClientAgent.serve(client, new JournalClientMain(arguments[0], journals, client)::on);
    }
  }

  private void on(AgentLine line) {
    switch (line.verb()) {
      case "write" -> {
        var pause = Duration.ofMillis(line.longNumber(0));
        forEachJournal(caller -> caller.keepWriting(pause));
        forEachJournal(caller -> caller.keepReading(pause));
      }
      case "finish" -> {
        callers.forEach(JournalCaller::finish);
        join();
        AgentLine.print("finished", line.word(0));
      }
      case "read" -> {
        forEachJournal(JournalCaller::printContents);
        join();
        AgentLine.print("read", line.word(0));
      }
      default ->
          throw new IllegalArgumentException("expected write, finish or read, got: " + line.verb());
    }
  }

  private void forEachJournal(Consumer<JournalCaller> action) {
    for (var caller : callers) {
      threads.add(Thread.ofVirtual().start(() -> action.accept(caller)));
    }
  }

  private void join() {
    threads.forEach(Uninterruptibles::joinUninterruptibly);
    threads.clear();
  }
}
