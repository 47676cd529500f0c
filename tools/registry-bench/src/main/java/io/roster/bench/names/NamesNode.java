package io.roster.bench.names;

import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.bench.hazelcast.DuplicateNames;
import io.roster.bench.load.BenchTls;
import io.roster.bench.load.LiveHeap;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Requests;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.net.membership.Member;
import io.roster.net.tls.Certificates;
import io.roster.node.RosterNode;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A JVM with one node of the benchmark, and the requests that control it. */
final class NamesNode {

  /** The name of each node's server is this prefix and the name of the node. */
  static final String SERVER = "server-";

  static final String GET = "bench.get";

  private final RosterNode node;
  private final Registrar registrar;
  private final Requests requests = new Requests();
  private final long started;

  /** They exist from the start, so they are no part of the growth of the heap. */
  private final List<Pid> owners;

  private List<Pid> briefOwners = List.of();
  private @Nullable Visibility visibility;
  private @Nullable Bystanders bystanders;

  private NamesNode(RosterNode node, long started) {
    this.node = node;
    this.started = started;
    registrar = new Registrar(node);
    owners = registrar.idle(NameRounds.PROCESSES);
  }

  /** Arguments: the name, a seed or nothing, and settings of the form {@code key=value}. */
  public static void main(String[] arguments) throws Exception {
    var options = NodeOptions.loopback(arguments[0]).withClientOwns("*");
    if (!arguments[1].isEmpty()) {
      options = options.seeds(arguments[1]);
    }
    for (int i = 2; i < arguments.length; i++) {
      String[] setting = arguments[i].split("=", 2);
      options = with(options, setting[0], setting[1]);
    }
    var certificates = BenchTls.ofThisJvm().map(tls -> Certificates.in(tls.server()));
    if (certificates.isPresent()) {
      options = options.withSecurity(options.security().withCertificates(certificates.get()));
    }
    RosterModule module = context -> context.message(GET, BenchServer.Get.class);
    long started = System.nanoTime();
    var node = RosterNode.builder(options).module(module).withoutShutdownHook().start();
    new NamesNode(node, started).serve();
  }

  private static NodeOptions with(NodeOptions options, String key, String value)
      throws IOException {
    return switch (key) {
      case "tokens" -> options.withHttp(InetAddress.getLoopbackAddress(), 0, Path.of(value));
      case "voters" -> options.withQuorum(value.split(",", -1));
      case "data" -> options.withDataDirectory(Path.of(value));
      case "address" ->
          options.withAddress(InetAddress.ofLiteral(value), InetAddress.ofLiteral(value));
      case "secret" -> {
        var secret = new Secret(Files.readString(Path.of(value)).strip());
        yield options.withSecurity(ClusterSecurity.of(secret).withoutEncryption());
      }
      default -> throw new IllegalArgumentException("expected a setting, got: " + key);
    };
  }

  private void serve() throws Exception {
    requests.on("members", count -> awaitMembers(Integer.parseInt(count)));
    requests.on("failed", _ -> registrar.takeFailed());
    requests.on("single", time -> registrar.single(Duration.parse(time)));
    requests.on("many", time -> registrar.many(Duration.parse(time)));
    requests.onList(
        "race",
        start ->
            NameRounds.race(
                start, (caller, name) -> registrar.compete(name, briefOwners.get(caller))));

    requests.on("client-port", _ -> node.linkAddress().getPort());
    requests.on("http-port", _ -> node.httpAddress().orElseThrow().getPort());
    requests.on("open-echo", _ -> HttpCallers.openEcho(node.id().name()));
    requests.on("await", name -> Polling.await(name, () -> node.names().whereis(name).isPresent()));
    onVisibility();
    onSize();
    onFailures();
    requests.serve(HostPort.of(node.gossipAddress()).toString());
  }

  private void onVisibility() {
    requests.act("watch", count -> visibility = new Visibility(registrar, Integer.parseInt(count)));
    requests.act("spawn", count -> briefOwners = registrar.idle(Integer.parseInt(count)));
    requests.act("pace", start -> visibility().register(Long.parseLong(start), briefOwners));
    requests.onList("delays", start -> visibility().delays(Long.parseLong(start)));
    requests.act("stop", _ -> registrar.stop(briefOwners));
    requests.act(
        "unwatch",
        _ -> {
          visibility().finish();
          visibility = null;
        });
  }

  private void onSize() {
    requests.act("fill", range -> registrar.fill(NameRange.parse(range), owners));
    requests.act("find", range -> find(NameRange.parse(range)));
    requests.onList("lists", words -> lists(words.split(" ", -1)));
    requests.on("heap", _ -> LiveHeap.bytes());
    requests.on("duplicate", DuplicateNames::create);
    requests.act("reset-duplicate", _ -> DuplicateNames.reset());
    requests.onList("lookups", all -> new Lookups(node.names(), NameRange.parse(all)).rates());
  }

  /** The words are names and a time. */
  private double[] lists(String[] words) {
    return PrefixLists.micros(node, NameRange.parse(words[0]), Duration.parse(words[1]));
  }

  private void onFailures() {
    requests.act("serve", _ -> registerServer());
    requests.act("stand-by", words -> standBy(words.split(" ", -1)));
    requests.onList("waits", _ -> Objects.requireNonNull(bystanders).stop());
    requests.act(
        "miss", range -> registrar.await("free names", NameRange.parse(range), Optional::isEmpty));
    requests.act(
        "take",
        range ->
            registrar.registerPatiently(
                NameRange.parse(range),
                briefOwners,
                outcome -> !(outcome instanceof Registration.AlreadyRegistered)));
    requests.onList("sync", range -> sync(NameRange.parse(range)));
    requests.on(
        "sees", count -> Polling.await(count + " nodes", () -> sees(Integer.parseInt(count))));
    requests.act(
        "grant", range -> registrar.registerPatiently(NameRange.parse(range), owners, _ -> false));
    requests.act("contend", range -> registrar.fill(NameRange.parse(range), briefOwners));
    requests.act("owned", words -> awaitOwner(words.split(" ", -1)));
    requests.act("exits", _ -> registrar.awaitExits(briefOwners));
    requests.on("alive", _ -> briefOwners.stream().filter(node.system()::isAlive).count());
  }

  private Visibility visibility() {
    return Objects.requireNonNull(visibility);
  }

  private double awaitMembers(int count) throws Exception {
    return Polling.await(
        count + " ready nodes with all copies",
        () -> sees(count) && node.view().readiness().ready() && node.hasAllCopies());
  }

  private boolean sees(int count) {
    return node.transport().peers().size() == count - 1
        && node.membership().members().stream().filter(Member::isUp).count() == count;
  }

  private void find(NameRange range) throws Exception {
    registrar.await("all names", range, Optional::isPresent);
  }

  /** The seconds from the call of start until the node finds every name, and until it is ready. */
  private double[] sync(NameRange range) throws Exception {
    find(range);
    double inSync = Harness.secondsSince(started);
    // Only now, because a ready node has all names, and asking takes processor time.
    var _ = Polling.await("readiness", () -> node.view().readiness().ready());
    return new double[] {inSync, Harness.secondsSince(started)};
  }

  private void registerServer() throws Exception {
    String name = SERVER + node.id().name();
    Pid server = node.names().whereis(name).orElseGet(() -> Harness.idle(node.system()));
    var _ =
        Polling.await(
            "the registration of " + name,
            () -> registrar.check(node.names().register(name, server)));
  }

  /** The words are names that will stay, and the node whose server to call. */
  private void standBy(String[] words) {
    String server = SERVER + words[1];
    var _ = node.names().await(server, Harness.TIMEOUT).orElseThrow();
    bystanders = new Bystanders(registrar, NameRange.parse(words[0]), server);
  }

  /** The words are names, and the node that must own them. */
  private void awaitOwner(String[] words) throws Exception {
    registrar.await(
        "all names on " + words[1],
        NameRange.parse(words[0]),
        owner -> owner.isPresent() && owner.get().node().name().value().equals(words[1]));
  }
}
