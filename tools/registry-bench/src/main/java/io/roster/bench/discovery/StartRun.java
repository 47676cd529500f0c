package io.roster.bench.discovery;

import static java.util.stream.Collectors.joining;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.bench.Group;
import io.roster.bench.Harness;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.load.ServerProcesses;
import io.roster.bench.store.Once;
import io.roster.node.cli.Main;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Starts three new servers until each has granted a lease and a name over HTTP, weighs them, and
 * watches them at rest. Roster's servers run the command {@code roster node}.
 *
 * @param archive an unpacked archive with its AOT cache. Without one, the nodes have this JVM's
 *     class path, whose demo and drills have workers, so that even voters run Hazelcast
 * @param rest how long the servers settle, and then how long they are watched
 * @param runs how many clusters of each kind are measured
 */
public record StartRun(
    Optional<Path> archive, List<String> jvmOptions, Path logs, Duration rest, int runs) {
  /** The file that {@code roster --train} creates in an archive. */
  public static final String CACHE = "node.aot";

  private static final int SERVERS = 3;
  private static final int HTTP_OFFSET = 400;

  /** More requests would slow the start that they measure. */
  private static final Poll POLL = Poll.everyMillis(50);

  private enum Mode {
    DECLARED_NEW("voters declared new"),
    VOTERS("voters"),
    PLAIN("no voters");

    final String title;

    Mode(String title) {
      this.title = title;
    }
  }

  private enum Figure {
    TIME("until each grants a name", Unit.SECONDS),
    CPU("CPU of all three until then", Unit.SECONDS),
    RESIDENT("memory of one (RSS)", Unit.BYTES),
    ANONYMOUS("anonymous memory of one", Unit.BYTES),
    IDLE_CPU("CPU of all three when idle", Unit.PERCENT_OF_A_CORE),
    WAKE_UPS("wake-ups of all three when idle", Unit.WAKE_UPS);

    final String title;
    final Unit unit;

    Figure(String title, Unit unit) {
      this.title = title;
      this.unit = unit;
    }
  }

  private interface Run {
    Map<Figure, Double> measure(Path data) throws Exception;
  }

  private interface Leases {
    HttpRegistry open(int port) throws IOException;
  }

  public Group group(boolean hasPeer) {
    Peer etcd = Peer.of("etcd", (_, _) -> repeat(this::onEtcd)).needing("etcd");
    var rows = new ArrayList<Workload>();
    for (Mode mode : Mode.values()) {
      var figures = new Once<>(() -> repeat(data -> onRoster(mode, data)));
      for (Figure figure : Figure.values()) {
        var row =
            Workload.of(
                "start: %s, %s".formatted(mode.title, figure.title),
                figure.unit,
                _ -> Objects.requireNonNull(figures.get().get(figure.name())));
        rows.add(hasPeer ? row.versus(etcd, figure.name()) : row);
      }
    }
    return new Group("start", rows);
  }

  private Map<String, Rounds> repeat(Run run) throws Exception {
    var results = new ArrayList<Map<Figure, Double>>();
    for (int i = 0; i < runs; i++) {
      Path data = Files.createTempDirectory("roster-bench-data");
      try {
        results.add(run.measure(data));
      } finally {
        MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
      }
    }
    var figures = new HashMap<String, Rounds>();
    for (Figure figure : Figure.values()) {
      var rounds = results.stream().map(it -> Objects.requireNonNull(it.get(figure)));
      figures.put(figure.name(), new Rounds(rounds.toList()));
    }
    return figures;
  }

  private Map<Figure, Double> onRoster(Mode mode, Path data) throws Exception {
    Path tokens = data.resolve("tokens.jsonl");
    String token =
        HttpTokens.issue(
            tokens, "bench", List.of(Verb.REGISTER), List.of(HttpRegistry.PREFIX), List.of());
    int first = FreePorts.firstOf(SERVERS);
    List<Integer> ports = IntStream.range(first, first + SERVERS).boxed().toList();
    var launches = new ArrayList<JvmLaunch>();
    for (int port : ports) {
      var arguments = new ArrayList<>(List.of("node", "--name=" + name(port), "--port=" + port));
      arguments.add("--seeds=" + ports.stream().map(it -> "127.0.0.1:" + it).collect(joining(",")));
      arguments.add("--data-dir=" + data.resolve(name(port)));
      arguments.add("--http-port=" + (port + HTTP_OFFSET));
      arguments.add("--http-tokens-file=" + tokens);
      if (mode != Mode.PLAIN) {
        arguments.add("--quorum=" + ports.stream().map(StartRun::name).collect(joining(",")));
      }
      if (mode == Mode.DECLARED_NEW) {
        FirstStartMark.put(data.resolve(name(port)), name(port));
      }
      launches.add(
          JvmLaunch.of(name(port), Main.class.getName(), arguments)
              .withJvmOptions(classCache(mode))
              .withJvmOptions(
                  jvmOptions.stream().map(flag -> flag.replace("{node}", name(port))).toList()));
    }
    try (var jvms = JvmCluster.open(logs, _ -> false)) {
      long begun = System.nanoTime();
      List<Long> pids = launches.stream().map(jvms::start).map(JvmNode::pid).toList();
      return measure(
          begun,
          new ServerProcesses(pids),
          ports.stream().map(port -> port + HTTP_OFFSET).toList(),
          port -> HttpRegistry.roster(port, token));
    }
  }

  /** As the launchers do, this gives voters the cache without Hazelcast. The last option wins. */
  private List<String> classCache(Mode mode) throws IOException {
    var options = new ArrayList<>(JvmLaunch.classCache());
    String cache = System.getProperty("nodes.classCache", "");
    if (archive.isPresent()) {
      cache = archive.get().resolve(CACHE).toString();
      options.addAll(ChildJvm.cacheOptions(cache));
      // Only the archive's jars, because the benchmark's own would bring modules with workers.
      options.addAll(List.of("-cp", Files.readString(Path.of(cache + ".jars")).strip()));
    }
    String voters = cache + ".voters";
    if (mode != Mode.PLAIN && Files.exists(Path.of(voters))) {
      options.add("-XX:AOTCache=" + voters);
    }
    return options;
  }

  private static String name(int port) {
    return "start-" + port;
  }

  private Map<Figure, Double> onEtcd(Path data) throws Exception {
    int count = SERVERS * EtcdCluster.PORTS;
    List<Integer> ports =
        IntStream.generate(FreePorts::any).distinct().limit(count).boxed().toList();
    try (var servers = new EtcdCluster(data, Optional.empty())) {
      long begun = System.nanoTime();
      servers.launch(ports.stream().map(String::valueOf).toList(), logs);
      return measure(begun, servers.processes(), ports.subList(0, SERVERS), HttpRegistry::etcd);
    }
  }

  private Map<Figure, Double> measure(
      long begun, ServerProcesses servers, List<Integer> httpPorts, Leases leases)
      throws Exception {
    Harness.runThreads(SERVERS, index -> awaitGrant(httpPorts.get(index), leases));
    var figures = new HashMap<Figure, Double>();
    figures.put(Figure.TIME, Harness.secondsSince(begun));
    figures.put(Figure.CPU, servers.cpuNanos() / 1e9);
    figures.put(Figure.RESIDENT, servers.residentBytes().median());
    figures.put(Figure.ANONYMOUS, servers.anonymousBytes().median());
    Thread.sleep(rest);
    var idle = servers.watch(rest);
    figures.put(Figure.IDLE_CPU, idle.percentOfACore());
    figures.put(Figure.WAKE_UPS, idle.wakeUpsPerSecond());
    return figures;
  }

  private void awaitGrant(int port, Leases leases) throws InterruptedException, TimeoutException {
    if (!POLL.until(Harness.TIMEOUT, () -> grants(port, leases))) {
      throw new TimeoutException("expected a name from port %d: see %s".formatted(port, logs));
    }
  }

  /** Each attempt has a new name, because one that has failed may still be granted. */
  private static boolean grants(int port, Leases leases) {
    try {
      leases.open(port).register(port, HttpRegistry.PREFIX + UUID.randomUUID());
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
