package io.roster.testkit.drill.internal.workers;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.journal.JournalClientMain;
import io.roster.testkit.journal.ReadResult;
import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.journal.WriterEntries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Controls a {@link JournalClientMain} process and collects its results. Thread-safe. */
public final class JournalClient {

  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

  private final NodeReplies replies = new NodeReplies();
  private final List<WriteResult> writes = new ArrayList<>();
  private final List<WriterEntries> held = new ArrayList<>();
  private final List<ReadResult> reads = new ArrayList<>();
  private final List<WriterEntries> refused = new ArrayList<>();
  private final List<WriterEntries> handled = new ArrayList<>();
  private final JvmNode program;

  /** Returns when the client is connected. */
  public JournalClient(WorkerCluster cluster, String name, int host) throws InterruptedException {
    this.program = cluster.startClient(name, host, JournalClientMain.class, this::on);
  }

  private void on(AgentLine line) {
    switch (line.verb()) {
      case WriteResult.VERB -> add(writes, WriteResult.parse(line));
      case WriterEntries.VERB -> add(held, WriterEntries.parse(line));
      case ReadResult.VERB -> add(reads, ReadResult.parse(line));
      case WriterEntries.REFUSED -> add(refused, WriterEntries.parse(line));
      case WriterEntries.HANDLED -> add(handled, WriterEntries.parse(line));
      case "finished", "read" -> replies.on(line);
      default -> {
        /*
         * Other lines are only for the log.
         */
      }
    }
  }

  private synchronized <T> void add(List<T> list, T element) {
    list.add(element);
  }

  /** Starts writing and reading, and returns at once. */
  public void write(Duration pause) {
    program.writeLine(AgentLine.of("write", pause.toMillis()).toString());
  }

  /** Stops writing and waits for the pending writes. */
  public void finish() throws InterruptedException {
    ask("finish");
  }

  public List<WriterEntries> read() throws InterruptedException {
    ask("read");
    synchronized (this) {
      return List.copyOf(held);
    }
  }

  public synchronized List<WriteResult> writes() {
    return List.copyOf(writes);
  }

  public synchronized List<ReadResult> reads() {
    return List.copyOf(reads);
  }

  /** This client's attempts that failed as certainly not run. Complete after {@link #finish}. */
  public synchronized List<WriterEntries> refused() {
    return List.copyOf(refused);
  }

  /** The attempts of all clients that the journals have handled. Complete after {@link #read}. */
  public synchronized List<WriterEntries> handled() {
    return List.copyOf(handled);
  }

  public synchronized List<WriteResult> since(long nanos) {
    int first = writes.size();
    while (first > 0 && writes.get(first - 1).endedNanos() >= nanos) {
      first--;
    }
    return List.copyOf(writes.subList(first, writes.size()));
  }

  /** The journals that have replied to a write since the given time. */
  public Set<String> answering(long nanos) {
    return since(nanos).stream().map(WriteResult::journal).collect(Collectors.toSet());
  }

  private void ask(String verb) throws InterruptedException {
    var _ = replies.ask(program, verb).await(REPLY_TIMEOUT, "client " + program.name());
  }
}
