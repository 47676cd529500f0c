package io.roster.testkit.journal;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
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
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Writes consecutive numbers to all journals in parallel, retries each until it is acknowledged,
 * and prints the results. Commands on standard input: {@code write}, {@code finish}, {@code read}.
 */
public final class JournalClientMain {

  public static final String READY = "ready";

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(150);
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /** How long retries continue after {@code finish}. */
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(20);

  private final String writer;
  private final List<String> journals;
  private final RosterClient client;
  private final List<Thread> threads = new ArrayList<>();
  private volatile long finishNanos;
  private volatile boolean isFinishing;

  private JournalClientMain(String writer, List<String> journals, RosterClient client) {
    this.writer = writer;
    this.journals = journals;
    this.client = client;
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
      var journals = JournalModule.names(Integer.parseInt(arguments[3]));
      System.out.println(AgentLine.of(READY));
      AgentInput.readAll(new JournalClientMain(arguments[0], journals, client)::on);
    }
  }

  private void on(AgentLine line) {
    switch (line.verb()) {
      case "write" -> forEachJournal(this::writeAll);
      case "finish" -> {
        finishNanos = System.nanoTime() + FINISH_TIMEOUT.toNanos();
        isFinishing = true;
        join();
        System.out.println(AgentLine.of("finished", line.word(0)));
      }
      case "read" -> {
        forEachJournal(this::read);
        join();
        System.out.println(AgentLine.of("read", line.word(0)));
      }
      default ->
          throw new IllegalArgumentException("expected write, finish or read, got: " + line.verb());
    }
  }

  private void forEachJournal(Consumer<String> action) {
    for (var journal : journals) {
      threads.add(Thread.ofVirtual().start(() -> action.accept(journal)));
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

  private void writeAll(String journal) {
    for (long number = 1; !isFinishing; number++) {
      write(journal, number);
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private void write(String journal, long number) {
    long began = System.nanoTime();
    var why = "";
    while (true) {
      CallResult<Long> result =
          client.call(
              ClientTarget.global(journal),
              replyTo -> new Journal.Write(writer, number, replyTo),
              CALL_TIMEOUT);
      switch (result) {
        case CallResult.Replied<Long>(Long missing) -> {
          print(journal, number, began, OptionalLong.of(missing), why);
          return;
        }
        case CallResult.Failed<Long>(
                CallFailure.ServerDown(var _, ExitReason.StateUnreachable unreachable)) -> {
          // This counts as a reply: it is correct on this side of a split.
          began = System.nanoTime();
          why = unreachable.toString();
        }
        case CallResult.Failed<Long>(var failure) ->
            why = "%s after %d ms".formatted(failure, (System.nanoTime() - began) / 1_000_000);
      }
      if (isFinishing && System.nanoTime() - finishNanos > 0) {
        print(journal, number, began, OptionalLong.empty(), why);
        return;
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  private void print(String journal, long number, long began, OptionalLong missing, String why) {
    var written = new WriteResult(writer, journal, number, began, System.nanoTime(), missing, why);
    System.out.println(written.toLine());
  }

  private void read(String journal) {
    long deadline = System.nanoTime() + FINISH_TIMEOUT.toNanos();
    do {
      CallResult<Journal.Contents> result =
          client.call(ClientTarget.global(journal), Journal.Read::new, CALL_TIMEOUT);
      if (result instanceof CallResult.Replied<Journal.Contents>(var contents)) {
        contents
            .byWriter()
            .forEach(
                (author, entries) ->
                    System.out.println(new WriterEntries(journal, author, entries).toLine()));
        return;
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    } while (System.nanoTime() - deadline < 0);
  }
}
