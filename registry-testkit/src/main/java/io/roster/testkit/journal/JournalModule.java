package io.roster.testkit.journal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.testkit.agent.AgentInput;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Installs journals and a {@link JournalAgent} if the property {@value #PROPERTY} is "on". */
public final class JournalModule implements NodeModule {

  public static final String PROPERTY = "roster.drill.journals";

  static final String MESSAGES = "drill.journal-message";

  private static final String MERGED = "drill.merged-journal";

  private static final String KEPT = "drill.journal";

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
        .worker(type(KEPT, alive))
        .worker(type(MERGED, alive).withMerge(Journal.State::merge));
  }

  @Override
  public void start(RosterNode node) {
    if (isEnabled()) {
      AgentInput.listen(
          "journals@" + node.id().name(), new JournalAgent(node, alive, System.out::println)::on);
    }
  }

  private static boolean isEnabled() {
    return "on".equals(System.getProperty(PROPERTY));
  }

  public static List<String> names(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> "journal-" + number).toList();
  }

  /** Half of the journals merge their states after a split. The others keep a conflict. */
  static String typeOf(String name) {
    return name.hashCode() % 2 == 0 ? MERGED : KEPT;
  }

  private static WorkerType<Journal.State, Journal.Message, String> type(
      String alias, Map<Pid, ProcessName> started) {
    return WorkerType.of(
        alias,
        Journal.class,
        String.class,
        (worker, _) -> new Journal(pid -> started.put(pid, worker.name())));
  }
}
