package io.roster.testkit.drill.internal.workers;

import com.google.common.base.Joiner;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.agent.ClientAgent;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.Place;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.internal.DrillTask;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.journal.Filler;
import io.roster.testkit.journal.Journal;
import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.journal.WriterEntries;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The node JVMs of a drill, on loopback or in network namespaces. Not thread-safe. */
public final class WorkerCluster implements AutoCloseable {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  private static final List<String> JVM_OPTIONS =
      List.of("-XX:+ExitOnOutOfMemoryError", "-D" + JournalModule.PROPERTY + "=on");

  /** New for each drill, because a database keeps the workers of earlier ones. */
  private final String clusterName = "drill-" + HexFormat.of().toHexDigits(new Random().nextLong());

  private final LocalNodes nodes;
  private final JvmCluster clients;
  private final List<String> journals;
  private final List<String> properties;
  private final Optional<NetnsNetwork> network;
  private final Optional<String> store;
  private final int voters;
  private final NodeReplies replies = new NodeReplies();

  private final List<WriterEntries> kept = new CopyOnWriteArrayList<>();

  /** The addresses that each node had last, also if it is not running. */
  private final Map<Integer, ReadyLine> lastAddresses = new TreeMap<>();

  /** Voters are not ready before they have met, so they must know where the first one gossips. */
  private final int firstPort = FreePorts.any();

  private final AtomicInteger passivations = new AtomicInteger();

  /**
   * The workers of the nodes.
   *
   * @param journals the declared ones
   * @param properties further JVM options, such as those that install types
   */
  public record Contents(List<String> journals, List<String> properties) {}

  /**
   * @param store a JDBC URL; empty for the memory store
   * @param voters how many nodes vote, from the first one on
   */
  public WorkerCluster(
      Path folder,
      Contents contents,
      Optional<NetnsNetwork> network,
      Optional<String> store,
      int voters) {
    this.store = store;
    this.voters = voters;
    this.journals = contents.journals();
    this.properties = contents.properties();
    this.nodes = new LocalNodes(clusterName, folder);
    this.clients = JvmCluster.open(folder, ClientAgent::isReadyLine);
    this.network = network;
  }

  /** One node's count of live nodes and running journals, and its own journal processes. */
  private record View(int nodes, int journalsRunning, List<String> processes) {

    private static View parse(AgentLine line) {
      return new View(line.number(1), line.number(2), line.words().subList(3, line.words().size()));
    }
  }

  /** Returns without waiting for the node. */
  public void start(int number) {
    var arguments =
        new ArrayList<>(List.of("--bind=" + address(number), "--port=0", "--unencrypted"));
    if (store.isPresent()) {
      // The nodes find each other through the database.
      arguments.add("--store=" + store.get());
      arguments.addAll(lastPorts(number));
    } else if (lastAddresses.isEmpty()) {
      arguments.add(
          number == 1
              ? "--gossip-port=" + firstPort
              : "--seeds=" + new HostPort(address(1), firstPort));
    } else {
      arguments.addAll(nodes.seeds());
    }
    if (voters > 0) {
      arguments.add("--quorum=" + NetnsHosts.firstNames(voters));
      arguments.add("--data-dir=" + nodes.jvms().dataDirectory("n" + number));
    }
    var launch =
        nodes
            .launch("n" + number, arguments)
            .withLowLatency()
            .withJvmOptions(JVM_OPTIONS)
            .withJvmOptions(properties)
            .withPlace(place(number));
    nodes.start(launch, line -> AgentLine.parse(line).ifPresent(this::on));
  }

  private String address(int number) {
    return network.map(hosts -> hosts.address(number)).orElse("127.0.0.1");
  }

  /** After all nodes were killed, clients know only their earlier addresses. */
  private List<String> lastPorts(int number) {
    var last = lastAddresses.get(number);
    return last == null
        ? List.of()
        : List.of(
            "--gossip-port=" + last.gossip().port(),
            "--link-port=" + last.link().port(),
            "--arbiter-port=" + last.arbiter().port(),
            "--admin-port=" + last.admin().port());
  }

  private void on(AgentLine line) {
    if (line.verb().equals(WriterEntries.VERB)) {
      kept.add(WriterEntries.parse(line));
    } else if (line.verb().equals(Journal.PASSIVATED)) {
      passivations.incrementAndGet();
    } else {
      replies.on(line);
    }
  }

  public void awaitReady(int number) throws InterruptedException {
    nodes.awaitReady(List.of("n" + number));
    lastAddresses.put(number, addresses(number));
  }

  private ReadyLine addresses(int number) {
    return Objects.requireNonNull(nodes.addresses().get("n" + number));
  }

  public String name() {
    return clusterName;
  }

  public int passivations() {
    return passivations.get();
  }

  public List<Integer> running() {
    return nodes.all().stream().map(it -> NetnsHosts.number(it.name())).sorted().toList();
  }

  /** The node whose run began last. */
  public int youngestOf(List<Integer> numbers) throws InterruptedException {
    var byIncarnation = new TreeMap<Long, Integer>();
    for (int number : numbers) {
      byIncarnation.put(Long.parseLong(ask(number, "incarnation").word(1)), number);
    }
    return byIncarnation.lastEntry().getValue();
  }

  public JvmNode node(int number) {
    return nodes.node("n" + number);
  }

  public void kill(int number) throws InterruptedException {
    nodes.remove("n" + number).kill();
  }

  /** Sends SIGTERM and returns at once. */
  public JvmNode leave(int number) {
    var node = nodes.remove("n" + number);
    node.askToEnd();
    return node;
  }

  public void startJournals() throws InterruptedException {
    var answer = ask(running().getFirst(), "start", journals.size());
    if (answer.words().size() > 1) {
      throw new IllegalStateException("cannot start " + answer.words().subList(1, 2));
    }
  }

  /**
   * Waits until all nodes see one process per declared journal, and no journal has two. All records
   * must be replicated or, with a database, all nodes must be ready.
   */
  public void awaitRecovery() throws InterruptedException {
    await(this::requireRecovered);
  }

  /** Also waits until every journal has moved to the node that it belongs on. */
  public void awaitPlacement() throws InterruptedException {
    await(this::requirePlaced);
  }

  private void requirePlaced() throws InterruptedException {
    requireOfAll("placed", "sees journals that have yet to move");
    requireRecovered();
  }

  /** Repeats a check while it throws {@link NotYet}. */
  private static void await(DrillTask check) throws InterruptedException {
    long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
    while (true) {
      try {
        check.run();
        return;
      } catch (NotYet e) {
        if (System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(
              "the cluster has not recovered after %d s: %s"
                  .formatted(RECOVERY_TIMEOUT.toSeconds(), e.getMessage()));
        }
      }
      Thread.sleep(POLL);
    }
  }

  private void requireRecovered() throws InterruptedException {
    var views = views();
    views.forEach(
        (number, view) -> {
          requireSeen(number, view.nodes(), views.size(), "nodes");
          requireSeen(number, view.journalsRunning(), journals.size(), "journals");
        });
    for (var journal : processes(views.values()).entrySet()) {
      if (journal.getValue() != 1) {
        throw new NotYet("%s has %d processes".formatted(journal.getKey(), journal.getValue()));
      }
    }
    if (store.isPresent()) {
      requireOfAll("ready", "is not ready");
    } else {
      requireOfAll("copies", "reports records without backups");
    }
  }

  private static void requireSeen(int number, int seen, int expected, String what) {
    if (seen != expected) {
      throw new NotYet("n%d sees %d of %d %s".formatted(number, seen, expected, what));
    }
  }

  private void requireOfAll(String verb, String otherwise) throws InterruptedException {
    for (int number : running()) {
      if (!Boolean.parseBoolean(ask(number, verb).word(1))) {
        throw new NotYet("n" + number + " " + otherwise);
      }
    }
  }

  /** The number of processes of each declared journal, and of each other one that runs. */
  public Map<String, Integer> processes() throws InterruptedException {
    return processes(views().values());
  }

  private Map<String, Integer> processes(Collection<View> views) {
    var processes = new TreeMap<String, Integer>();
    journals.forEach(journal -> processes.put(journal, 0));
    views.stream()
        .flatMap(view -> view.processes().stream())
        .forEach(journal -> processes.merge(journal, 1, Integer::sum));
    return processes;
  }

  private Map<Integer, View> views() throws InterruptedException {
    var views = new TreeMap<Integer, View>();
    for (int number : running()) {
      views.put(number, View.parse(ask(number, "state")));
    }
    return views;
  }

  /** Returns the number of states that could not be merged, and adds their entries to a list. */
  public int readKept(List<WriterEntries> entries) throws InterruptedException {
    kept.clear();
    int conflicts = ask(running().getFirst(), "kept").number(1);
    entries.addAll(kept);
    return conflicts;
  }

  /** How many messages the running nodes have refused without telling their senders. */
  public long dropped() throws InterruptedException {
    long dropped = 0;
    for (int number : running()) {
      dropped += ask(number, "dropped").number(1);
    }
    return dropped;
  }

  /** A client in this JVM that enters through one node. */
  public RosterClient.Builder client(int number) {
    return nodes.client().addresses(addresses(number).link().toString());
  }

  /** Runs a step of the node's {@link Filler}, and returns its count. */
  public int askFiller(int number, String verb) throws InterruptedException {
    return ask(Filler.STEP_MAX.plus(REPLY_TIMEOUT), number, verb).number(1);
  }

  private AgentLine ask(int number, String verb, Object... words) throws InterruptedException {
    return ask(REPLY_TIMEOUT, number, verb, words);
  }

  private AgentLine ask(Duration within, int number, String verb, Object... words)
      throws InterruptedException {
    requireAllAlive();
    AgentLine answer;
    try {
      answer = replies.ask(node(number), verb, words).await(within, "node n" + number);
    } finally {
      // The exit of a node explains more than the missing reply.
      requireAllAlive();
    }
    if (answer.verb().equals("failed")) {
      throw new NotYet("node n%d: %s".formatted(number, answer.word(1)));
    }
    return answer;
  }

  public void requireAllAlive() {
    for (var node : nodes.all()) {
      if (!node.isAlive()) {
        throw new IllegalStateException("%s has died: see %s".formatted(node.name(), node.log()));
      }
    }
  }

  /** A check or a node's command has failed. It may succeed later. */
  private static final class NotYet extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NotYet(String message) {
      super(message);
    }
  }

  /** Starts a client on a host without a node, and waits until it is connected. */
  public JvmNode startClient(String name, int host, Class<?> main, Consumer<AgentLine> output)
      throws InterruptedException {
    var arguments =
        List.of(
            name,
            clusterName,
            nodes.clientSecret().path().toString(),
            Joiner.on(',').join(nodes.addresses().values().stream().map(ReadyLine::link).toList()),
            String.valueOf(journals.size()));
    var launch =
        JvmLaunch.of(name, main.getName(), arguments)
            .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING))
            .withSmallJvm(128)
            .withLowLatency()
            .withJvmOptions(JvmLaunch.classCache())
            .withPlace(place(host));
    var client = clients.start(launch, line -> AgentLine.parse(line).ifPresent(output));
    var _ = client.awaitReady(LocalNodes.READY_TIMEOUT);
    return client;
  }

  public NetnsNetwork network() {
    return network.orElseThrow();
  }

  private Place place(int host) {
    return network.map(hosts -> hosts.place(host)).orElse(Place.HERE);
  }

  @Override
  public void close() {
    clients.close();
    nodes.close();
  }
}
