package io.roster.testkit.journal;

import com.google.common.collect.Streams;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.testkit.agent.AgentInput;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Installs journals and a {@link JournalAgent} if the property {@value #PROPERTY} is "on". */
public final class JournalModule implements NodeModule {

  public static final String PROPERTY = "roster.drill.journals";

  static final String MESSAGES = "drill.journal-message";

  private static final String MERGED = "drill.merged-journal";

  private static final String EXCLUSIVE = "drill.journal";

  /** The type of the journals with an id that clients keep running. */
  private static final String BUSY = "drill.busy-journal";

  /** The type of the journals with an id that are passivated between calls. */
  private static final String IDLE = "drill.idle-journal";

  private static final int BUSY_IDS = 8;
  private static final int IDLE_IDS = 16;
  private static final Duration IDLE_TIMEOUT = Duration.ofMillis(300);

  /** Journals report their own processes, so the check does not depend on the global names. */
  private final ConcurrentHashMap<Pid, ProcessName> alive = new ConcurrentHashMap<>();

  @Override
  public String name() {
    return "journals";
  }

  @Override
  public void install(ModuleContext context) {
    if (!isEnabled()) {
      return;
    }
    context
        .message(MESSAGES, Journal.Message.class)
        .worker(type(EXCLUSIVE))
        .worker(type(MERGED).withMerge(Journal.State::merge))
        .worker(Filler.TYPE)
        .worker(typeWithIds(BUSY))
        .worker(typeWithIds(IDLE).withIdleTimeout(IDLE_TIMEOUT));
  }

  @Override
  public void start(RosterNode node) {
    if (isEnabled()) {
      AgentInput.listen("journals@" + node.id().name(), new JournalAgent(node, alive)::on);
    }
  }

  private static boolean isEnabled() {
    return "on".equals(System.getProperty(PROPERTY));
  }

  /** The names of the declared journals. */
  public static List<String> names(int count) {
    return numbered("journal-", count).toList();
  }

  /** The names of {@code declared} declared journals, and of those with an id. */
  public static List<String> allNames(int declared) {
    return Streams.concat(
            names(declared).stream(),
            numbered(BUSY + "/", BUSY_IDS),
            numbered(IDLE + "/", IDLE_IDS))
        .toList();
  }

  private static Stream<String> numbered(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> prefix + number);
  }

  static boolean hasId(String name) {
    return name.contains("/");
  }

  /** Whether clients call the journal so rarely that it is passivated. */
  public static boolean fallsIdle(String name) {
    return name.startsWith(IDLE);
  }

  /** Whether the journal has no merge, and so runs in memory only on the side with the majority. */
  public static boolean isExclusive(String name) {
    return !hasId(name) && typeOf(name).equals(EXCLUSIVE);
  }

  /** Half of the declared journals merge their states after a split. */
  static String typeOf(String name) {
    return name.hashCode() % 2 == 0 ? MERGED : EXCLUSIVE;
  }

  private WorkerType<Journal.State, Journal.Message, String> type(String alias) {
    return WorkerType.of(alias, Journal.class, String.class, (worker, _) -> journal(worker.name()));
  }

  private WorkerType<Journal.State, Journal.Message, String> typeWithIds(String alias) {
    return WorkerType.perId(alias, Journal.class, worker -> journal(worker.name()))
        .withMerge(Journal.State::merge);
  }

  private Journal journal(ProcessName name) {
    return new Journal(pid -> alive.put(pid, name));
  }
}
