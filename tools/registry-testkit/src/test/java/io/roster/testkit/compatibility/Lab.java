package io.roster.testkit.compatibility;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.compatibility.bank.Account;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.service.ServiceClient;
import io.roster.testkit.compatibility.subscription.Customer;
import io.roster.testkit.internal.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Runs nodes and the classes of the packages below this one in JVMs on the jars of any build. Each
 * package is compiled against the last release.
 */
final class Lab implements AutoCloseable {

  /** Only ends a wait that would never end. No test depends on how long a step takes. */
  static final Duration DEADLINE = Duration.ofMinutes(6);

  /** On a busy machine, the defaults could take a slow node for a failed one. */
  private static final String PATIENT_OPTIONS =
      "roster { cluster.preset = lan, stop.drain = 80s, stop.rest = 80s }";

  private final Path folder;
  private final List<String> programs = new ArrayList<>();
  private final Path options;
  private final ChildProcesses children = ChildProcesses.open();
  private final FreePorts ports = new FreePorts();
  private final ListMultimap<String, String> jvmOptions = ArrayListMultimap.create();
  private Round round = Round.FIRST;
  private int started;

  /** The changelog's rounds of restarts, which replace the public secret of release 7. */
  enum Round {
    FIRST(Map.of("ROSTER_CLUSTER_SECRET", "roster-development-only")),
    SECOND(Map.of("ROSTER_CLUSTER_SECOND_SECRET", "roster-development-only")),
    LAST(Map.of());

    private final ImmutableMap<String, String> variables;

    Round(Map<String, String> variables) {
      this.variables = ImmutableMap.copyOf(variables);
    }
  }

  /** A started {@code roster node}. */
  record Node(Jvm jvm, AdminPort admin) {

    /** Returns the line that the node prints when it is ready. */
    JsonObject awaitReady() throws IOException {
      patiently("the ready line in " + jvm.out())
          .failFast("the node has exited, see " + jvm.log(), () -> !jvm.process().isAlive())
          .until(() -> jvm.lines().stream().anyMatch(ReadyLine::is));
      return JsonParser.parseString(jvm.lines().getFirst()).getAsJsonObject();
    }
  }

  /** Its files stay in {@code target/compatibility}, for a look after a failure. */
  Lab(String name) throws IOException {
    var parent = Files.createDirectories(Path.of("target/compatibility").toAbsolutePath());
    folder = Files.createTempDirectory(parent, name + "-");
    options = Files.writeString(folder.resolve("node.conf"), PATIENT_OPTIONS);
    compilePackageOf(AdminPort.class);
  }

  /** Its nodes run {@link Account}s. */
  static Lab withBank(String name) throws IOException {
    var lab = new Lab(name);
    lab.compilePackageOf(Account.class);
    return lab;
  }

  /** Its nodes run {@link Customer}s. */
  static Lab withCustomers(String name) throws IOException {
    var lab = new Lab(name);
    lab.compilePackageOf(Customer.class);
    return lab;
  }

  /** It also runs the programs beside {@link ServiceClient}. */
  static Lab withServices(String name) throws IOException {
    var lab = withCustomers(name);
    lab.compileClients(ServiceClient.class);
    return lab;
  }

  /** Adds a package without changing the nodes' module, which is the last program. */
  void compileClients(Class<?> member) throws IOException {
    compilePackageOf(member);
    Collections.swap(programs, programs.size() - 2, programs.size() - 1);
  }

  private void compilePackageOf(Class<?> member) throws IOException {
    var source = Path.of("src/test/java", member.getPackageName().split("\\."));
    try (var files = Files.list(source)) {
      var sources = files.filter(file -> !file.endsWith("package-info.java")).toList();
      var jar = folder.resolve(source.getFileName() + ".jar");
      programs.add(Jars.compile(sources, withPrograms(Build.lastRelease()), jar).toString());
    }
  }

  /** Applies to the nodes that start afterwards. */
  void setOption(String key, Object value) throws IOException {
    String line =
        "%n%s = %s"
            .formatted(
                key, ConfigValueFactory.fromAnyRef(value).render(ConfigRenderOptions.concise()));
    Files.writeString(options, line, StandardOpenOption.APPEND);
  }

  /** Applies to the nodes of the current build that start afterwards. */
  void enter(Round next) {
    round = next;
  }

  /** These nodes, if they start afterwards, reach each other through the result. */
  RelayNetwork openNetwork(List<String> nodes) throws IOException {
    var network = RelayNetwork.open(Maps.toMap(nodes, ports::of));
    nodes.forEach(node -> jvmOptions.put(node, network.jvmOption(node)));
    return network;
  }

  static ConditionFactory patiently(String what) {
    return await(what).atMost(DEADLINE).pollInterval(Duration.ofMillis(200));
  }

  /** Starts a node with the program as its module. A name keeps its ports and data directory. */
  Node node(Build build, String name, String... seeds) throws IOException {
    var arguments =
        new ArrayList<>(
            List.of(
                "node",
                "--json",
                "--ready-within=0",
                "--name=" + name,
                "--port=" + ports.of(name),
                "--config=" + options,
                "--data-dir=" + dataDirectory(name),
                "--module=" + programs.getLast()));
    // The changelog's step. Release 7 uses memory without the flag, and does not know the value.
    if (build.equals(Build.current()) && !Files.readString(options).contains("roster.store =")) {
      arguments.add("--store=memory");
    }
    for (var seed : seeds) {
      arguments.add("--seeds=" + gossipAddress(seed));
    }
    var jvm = start(build, name, build.classPath(), "io.roster.node.cli.Main", arguments);
    return new Node(jvm, new AdminPort("127.0.0.1:" + (ports.of(name) + 200), folder));
  }

  Jvm run(Build build, Class<?> main, List<String> arguments) throws IOException {
    return start(build, main.getSimpleName(), withPrograms(build), main.getName(), arguments);
  }

  int port(String node) {
    return ports.of(node);
  }

  String gossipAddress(String node) {
    return "127.0.0.1:" + ports.of(node);
  }

  String linkAddress(String node) {
    return "127.0.0.1:" + (ports.of(node) + 100);
  }

  String linkAddresses(List<String> nodes) {
    return String.join(",", nodes.stream().map(this::linkAddress).toList());
  }

  Path dataDirectory(String node) {
    return folder.resolve("data-" + node);
  }

  @Override
  public void close() {
    children.close();
  }

  private Jvm start(
      Build build, String name, List<String> classPath, String main, List<String> arguments)
      throws IOException {
    var jvm =
        new ChildJvm()
            .classPath(String.join(File.pathSeparator, classPath))
            .options(List.of("@" + build.jvmArguments(), JvmLaunch.NODE_LOGGING))
            .options(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"))
            .options(List.of("-Duser.home=" + folder))
            .options(jvmOptions.get(name))
            .withhold(variable -> variable.startsWith("ROSTER_"));
    var file = "%02d-%s-%s".formatted(++started, build.label(), name);
    var out = folder.resolve(file + ".out");
    var log = folder.resolve(file + ".log");
    var builder =
        jvm.builder(main, arguments)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(log.toFile());
    if (build.equals(Build.current()) && arguments.contains("--name=" + name)) {
      builder.environment().putAll(round.variables);
    }
    return new Jvm(children.start(builder), out, log);
  }

  private List<String> withPrograms(Build build) throws IOException {
    var classPath = new ArrayList<>(build.classPath());
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> entry.matches(".*/(awaitility|hamcrest)-[^/]*\\.jar"))
        .forEach(classPath::add);
    classPath.addAll(programs);
    return classPath;
  }
}
