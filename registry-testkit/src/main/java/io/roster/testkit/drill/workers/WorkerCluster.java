package io.roster.testkit.drill.workers;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.Place;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.workers.WorkerHistory.Kept;
import io.roster.testkit.journal.Held;
import io.roster.testkit.journal.JournalClientMain;
import io.roster.testkit.journal.JournalModule;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The nodes of a drill, {@code n1}, {@code n2} and so on, each a JVM of its own, on this machine's
 * loopback or on hosts of a network that can be cut. Confined to one thread.
 */
final class WorkerCluster implements AutoCloseable {

  static final String NAME = "drill";

  private static final List<String> CLIENT_OPTIONS =
      List.of(JvmLaunch.NODE_LOGGING, "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private static final Duration READY_WITHIN = Duration.ofMinutes(1);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(20);
  private static final Duration WHOLE_WITHIN = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  /* Several JVMs share few cores here: one collector thread and one compiler each are enough. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx256m",
          // Pauses that are no fault of the drill's making: first touches of memory, full
          // collections for
          // class metadata, and writes to the JVM's statistics file.
          "-Xms256m",
          "-XX:+AlwaysPreTouch",
          "-XX:MetaspaceSize=128m",
          "-XX:+PerfDisableSharedMem",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-D" + JournalModule.PROPERTY + "=on");

  private final JvmCluster jvms;
  private final JvmCluster clients;
  private final List<String> journals;
  private final Optional<NetnsNetwork> network;
  private final SecretFile secret;
  private final SecretFile clientSecret;
  private final NodeReplies replies = new NodeReplies();
  private final Map<Integer, JvmNode> running = new TreeMap<>();

  private final List<Held> kept = new CopyOnWriteArrayList<>();

  /** Of those that run and are ready. */
  private final Map<Integer, ReadyLine> addresses = new TreeMap<>();

  /**
   * A cluster without nodes.
   *
   * @param journals the names of the journals that it is to run
   * @param network where the nodes run; empty for loopback; closed with the cluster
   */
  WorkerCluster(Path folder, List<String> journals, Optional<NetnsNetwork> network) {
    this.journals = journals;
    this.jvms = JvmCluster.open(folder, ReadyLine::is);
    this.clients = JvmCluster.open(folder, JournalClient::isReadyLine);
    this.network = network;
    this.secret = SecretFile.create(folder, "secret");
    this.clientSecret = SecretFile.create(folder, "client-secret");
  }

  /**
   * How a node sees the cluster.
   *
   * @param nodes how many nodes are up
   * @param journalsRunning how many journals run, on any node
   * @param processes the journals that have a process on this node
   */
  private record View(int nodes, int journalsRunning, List<String> processes) {

    private static View parse(AgentLine line) {
      return new View(line.number(1), line.number(2), line.words().subList(3, line.words().size()));
    }
  }

  /** Starts a node with the name that it had before, if it ran already; returns at once. */
  void start(int number) {
    var address = network.map(hosts -> hosts.address(number)).orElse("127.0.0.1");
    var arguments =
        new ArrayList<>(
            List.of(
                "node",
                "--json",
                "--name=n" + number,
                "--cluster=" + NAME,
                "--bind=" + address,
                "--port=0",
                "--unencrypted",
                "--secret-file=" + secret.path(),
                "--client-secret-file=" + clientSecret.path()));
    if (!addresses.isEmpty()) {
      arguments.add(
          addresses.values().stream()
              .map(ready -> ready.gossip().toString())
              .collect(Collectors.joining(",", "--seeds=", "")));
    }
    var launch =
        JvmLaunch.of("n" + number, "io.roster.node.cli.Main", arguments)
            .withJvmOptions(JVM_OPTIONS)
            .withJvmOptions(classCache())
            .withPlace(place(number));
    running.put(number, jvms.start(launch, line -> AgentLine.parse(line).ifPresent(this::on)));
  }

  /**
   * The launcher provides one. It halves the processor time that a start takes from the other
   * nodes.
   */
  private List<String> classCache() {
    String output = System.getProperty("roster.drill.aotOutput");
    if (output != null && !clients.nodes().isEmpty()) {
      // Only a node that joins under load runs the code of migrations and moves.
      return List.of("-XX:AOTCacheOutput=" + output);
    }
    String file = System.getProperty("roster.drill.aot");
    return file == null ? List.of() : List.of("-XX:AOTCache=" + file, "-Xlog:aot=off,cds=off");
  }

  private void on(AgentLine line) {
    if (line.verb().equals(Held.VERB)) {
      kept.add(Held.parse(line));
    } else {
      replies.on(line);
    }
  }

  void awaitReady(int number) throws InterruptedException {
    addresses.put(number, ReadyLine.parse(node(number).awaitReady(READY_WITHIN)));
  }

  /** The nodes that were started and neither killed nor asked to leave since. */
  List<Integer> running() {
    return List.copyOf(running.keySet());
  }

  /** A node that runs. */
  JvmNode node(int number) {
    var node = running.get(number);
    if (node == null) {
      throw new IllegalStateException("invariant: n" + number + " runs");
    }
    return node;
  }

  /** {@code kill -9}. */
  void kill(int number) throws InterruptedException {
    forget(number).kill();
  }

  /** Asks a node to leave, as SIGTERM does; returns at once. */
  JvmNode leave(int number) {
    var node = forget(number);
    node.askToEnd();
    return node;
  }

  private JvmNode forget(int number) {
    var node = node(number);
    running.remove(number);
    addresses.remove(number);
    return node;
  }

  /** Has the cluster run its journals, and waits until it does. */
  void startJournals() throws InterruptedException {
    var answer = ask(running().getFirst(), "start", journals.size());
    if (answer.words().size() > 1) {
      throw new IllegalStateException("cannot start " + answer.words().subList(1, 2));
    }
  }

  /**
   * Waits until every record has its copies again, and every journal has one process that all nodes
   * know.
   *
   * @throws IllegalStateException if that takes too long
   */
  void awaitWhole() throws InterruptedException {
    await(this::whatIsWrong);
  }

  /** Waits until a node that has joined runs its share of the journals. */
  void awaitShare(int number) throws InterruptedException {
    await(
        () ->
            Boolean.parseBoolean(ask(number, "placed").word(1))
                ? whatIsWrong()
                : Optional.of("n%d does not have its share".formatted(number)));
  }

  @FunctionalInterface
  private interface Check {
    Optional<String> problem() throws InterruptedException;
  }

  private static void await(Check check) throws InterruptedException {
    long deadline = System.nanoTime() + WHOLE_WITHIN.toNanos();
    var wrong = check.problem();
    while (wrong.isPresent()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "the cluster is not whole again after %d s: %s"
                .formatted(WHOLE_WITHIN.toSeconds(), wrong.get()));
      }
      Thread.sleep(POLL);
      wrong = check.problem();
    }
  }

  private Optional<String> whatIsWrong() throws InterruptedException {
    var views = views();
    for (var view : views.entrySet()) {
      if (view.getValue().nodes() != running.size()) {
        return Optional.of(
            "n%d sees %d of %d nodes"
                .formatted(view.getKey(), view.getValue().nodes(), running.size()));
      }
      if (view.getValue().journalsRunning() != journals.size()) {
        return Optional.of(
            "n%d sees %d of %d journals"
                .formatted(view.getKey(), view.getValue().journalsRunning(), journals.size()));
      }
    }
    var wrong =
        processes(views.values()).entrySet().stream()
            .filter(journal -> journal.getValue() != 1)
            .map(journal -> "%s has %d processes".formatted(journal.getKey(), journal.getValue()))
            .findFirst();
    if (wrong.isPresent()) {
      return wrong;
    }
    for (int number : running()) {
      if (!Boolean.parseBoolean(ask(number, "copies").word(1))) {
        return Optional.of("n%d says that records lack copies".formatted(number));
      }
    }
    return Optional.empty();
  }

  /** How many processes each journal has, on all nodes that run. */
  Map<String, Integer> processes() throws InterruptedException {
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

  /** What is kept of the sides of splits that could not be merged. */
  Kept kept() throws InterruptedException {
    kept.clear();
    int conflicts = ask(running().getFirst(), "kept").number(1);
    return new Kept(conflicts, kept);
  }

  private AgentLine ask(int number, String verb, Object... words) throws InterruptedException {
    var question = replies.ask();
    var all = new ArrayList<>(List.of(words));
    all.addFirst(question.id());
    node(number).writeLine(AgentLine.of(verb, all.toArray()).toString());
    return replies.await(question, ANSWER_WITHIN, "node n" + number);
  }

  /**
   * Starts a client and waits until it is connected.
   *
   * @param host where it runs, a host that no node has
   */
  JournalClient client(String name, int host) throws InterruptedException {
    var arguments =
        new ArrayList<>(
            List.of(name, NAME, clientSecret.path().toString(), String.valueOf(journals.size())));
    addresses.values().forEach(ready -> arguments.add(ready.link().toString()));
    var launch =
        JvmLaunch.of(name, JournalClientMain.class.getName(), arguments)
            .withJvmOptions(CLIENT_OPTIONS)
            .withPlace(place(host));
    return JournalClient.start(clients, launch, READY_WITHIN);
  }

  /** The network; there is one if it was given. */
  NetnsNetwork network() {
    return network.orElseThrow(() -> new IllegalStateException("invariant: there is a network"));
  }

  private Place place(int host) {
    return network.map(hosts -> hosts.place(host)).orElse(Place.HERE);
  }

  @Override
  public void close() {
    clients.close();
    jvms.close();
    network.ifPresent(NetnsNetwork::close);
  }
}
