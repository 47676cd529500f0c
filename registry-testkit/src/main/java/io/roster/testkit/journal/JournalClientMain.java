package io.roster.testkit.journal;

import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes consecutive numbers to all journals in parallel, retries each until it is acknowledged,
 * reads the journals, and prints the results. Commands on standard input: {@code write}, {@code
 * finish}, {@code read}.
 */
public final class JournalClientMain {

  public static final String READY = "ready";

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  private final List<JournalCaller> callers;
  private final List<Thread> threads = new ArrayList<>();

  private JournalClientMain(String writer, List<String> journals, RosterClient client) {
    this.callers =
        journals.stream().map(journal -> new JournalCaller(client, writer, journal)).toList();
  }

  /** Arguments: writer name, cluster name, client secret file, journal count, node addresses. */
  public static void main(String[] arguments) throws IOException {
    var options =
        LinkOptions.of(arguments[1], Cookie.of(Files.readString(Path.of(arguments[2])).strip()));
    var types =
        MessageTypes.builder().register(JournalModule.MESSAGES, Journal.Message.class).build();
    var builder = RosterClient.builder(options).label(arguments[0]).types(types);
    for (var address : List.of(arguments).subList(4, arguments.length)) {
      int colon = address.lastIndexOf(':');
      builder.address(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
    try (var client = builder.open()) {
      if (!client.awaitConnected(CONNECT_TIMEOUT)) {
        throw new IllegalStateException("expected a connection to a node, got: none");
      }
      var journals = JournalModule.allNames(Integer.parseInt(arguments[3]));
      System.out.println(AgentLine.of(READY));
      AgentInput.readAll(new JournalClientMain(arguments[0], journals, client)::on);
    }
  }

  private void on(AgentLine line) {
    switch (line.verb()) {
      case "write" -> {
        forEachJournal(JournalCaller::keepWriting);
        forEachJournal(JournalCaller::keepReading);
      }
      case "finish" -> {
        callers.forEach(JournalCaller::finish);
        join();
        System.out.println(AgentLine.of("finished", line.word(0)));
      }
      case "read" -> {
        forEachJournal(JournalCaller::printContents);
        join();
        System.out.println(AgentLine.of("read", line.word(0)));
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
    try {
      for (var thread : threads) {
        thread.join();
      }
      threads.clear();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
