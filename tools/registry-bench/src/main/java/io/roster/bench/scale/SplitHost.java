package io.roster.bench.scale;

import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.net.membership.Member;
import io.roster.node.RosterNode;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.internal.UsedHeap;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JVM with all nodes of one side of a {@link SplitRun}. Each name gets a process of its own.
 * Times are those of {@link System#nanoTime}, which all JVMs of a Linux machine share.
 */
final class SplitHost {
  private static final Logger LOG = LoggerFactory.getLogger(SplitHost.class);
  private static final int BASE_PORT = 7_000;

  /** The registrations that one JVM has in progress. */
  private static final int CALLERS = 500;

  private static final Poll POLL = Poll.everyMillis(50);
  private static final Duration LINKS_MAX = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final SplitLayout layout;
  private final int side;
  private final List<String> addresses;
  private final Path folder;
  private final List<ProcessName> names;
  private final Map<Integer, RosterNode> nodes = new ConcurrentHashMap<>();

  /** The running processes that were granted a name, with its number. */
  private final Map<Pid, Integer> owners = new ConcurrentHashMap<>();

  private final AtomicLongArray grantedNanos;
  private final AtomicLongArray endedNanos;

  private SplitHost(SplitLayout layout, int side, List<String> addresses, Path folder) {
    this.layout = layout;
    this.side = side;
    this.addresses = addresses;
    this.folder = folder;
    names =
        IntStream.range(0, layout.names())
            .mapToObj(i -> new ProcessName(NameRounds.name("split/", i)))
            .toList();
    grantedNanos = new AtomicLongArray(names.size());
    endedNanos = new AtomicLongArray(names.size());
  }

  /** Arguments: the layout, this side, a folder with the secret, and the address of each side. */
  public static void main(String[] arguments) throws Exception {
    new SplitHost(
            SplitLayout.parse(arguments[0]),
            Integer.parseInt(arguments[1]),
            List.of(arguments[3], arguments[4]),
            Path.of(arguments[2]))
        .serve();
  }

  private void serve() throws Exception {
    var requests = new Requests();
    requests.act("start", _ -> startAll());
    requests.on("members", count -> lacking(node -> members(node) == Long.parseLong(count)));
    requests.on("links", count -> lacking(node -> links(node) == Long.parseLong(count) - 1));
    requests.on("ready", _ -> lacking(node -> node.view().readiness().ready()));
    requests.act("explain", _ -> logUnready());
    requests.act("fill", _ -> register(name -> layout.sideOf(layout.homeOf(name)) == side));
    requests.act("take", _ -> register(name -> layout.sideOf(layout.homeOf(name)) != side));
    requests.act("restart", node -> restart(Integer.parseInt(node)));
    requests.onList("owners", _ -> new double[] {owners.size(), digestOfOwners()});
    requests.on("agree", digest -> allFind(Integer.parseInt(digest)) ? 1 : 0);
    requests.onList("granted", _ -> all(grantedNanos));
    requests.onList("ended", _ -> all(endedNanos));
    requests.on("threads", _ -> ManagementFactory.getThreadMXBean().getThreadCount());
    requests.on("heap", _ -> UsedHeap.afterGc());
    requests.serve(addresses.get(side));
  }

  /**
   * One node after the other, because they all share one JIT compiler. Beside thirty nodes that
   * start, it would get too little of the processors to compile their code.
   */
  private void startAll() throws Exception {
    for (int number : layout.nodesOf(side)) {
      if (layout.voters().contains(number)) {
        FirstStartMark.put(folder.resolve(SplitLayout.name(number)), SplitLayout.name(number));
      }
      RosterNode node = start(number);
      // The driver reports a node whose links stay down.
      var _ = POLL.until(LINKS_MAX, () -> links(node) >= members(node) - 1);
    }
  }

  private RosterNode start(int node) throws Exception {
    var address = InetAddress.ofLiteral(addresses.get(side));
    Path key = folder.resolve(SplitRun.SECRET);
    var security = ClusterSecurity.of(new Secret(Files.readString(key))).withGossipKeyFile(key);
    var seeds =
        layout.seeds().stream()
            .map(it -> addresses.get(layout.sideOf(it)) + ":" + (BASE_PORT + it));
    var options =
        NodeOptions.loopback(SplitLayout.name(node))
            .port(BASE_PORT + node)
            .withSecurity(security.withoutEncryption())
            .withAddress(address, address)
            .withPreset(layout.preset())
            .seeds(seeds.toArray(String[]::new))
            .withDataDirectory(folder.resolve(SplitLayout.name(node)));
    if (layout.hasVoters()) {
      options =
          options.withQuorum(
              layout.voters().stream().map(SplitLayout::name).toArray(String[]::new));
    }
    nodes.put(node, RosterNode.builder(options).withoutShutdownHook().start());
    return node(node);
  }

  /** Returns when the new node is ready and has the names of the old one. */
  private void restart(int node) throws Exception {
    RosterNode old = node(node);
    List<Integer> held =
        owners.entrySet().stream()
            .filter(owner -> owner.getKey().node().equals(old.id()))
            .map(Map.Entry::getValue)
            .toList();
    old.close();
    if (!start(node).awaitReady(SplitRun.STEP_MAX)) {
      throw new IllegalStateException(
          "expected %s to be ready, got: %s".formatted(old.id(), node(node).view().readiness()));
    }
    register(held);
  }

  private RosterNode node(int node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  private static long members(RosterNode node) {
    return node.membership().members().stream().filter(Member::isUp).count();
  }

  private static long links(RosterNode node) {
    return node.transport().peers().size();
  }

  private void logUnready() {
    for (RosterNode node : nodes.values()) {
      var readiness = node.view().readiness();
      if (!readiness.ready()) {
        LOG.warn("{} is not ready: {}", node.id(), readiness.failing());
      }
    }
  }

  private long lacking(Predicate<RosterNode> condition) {
    return nodes.values().stream().filter(condition.negate()).count();
  }

  private void register(IntPredicate isWanted) throws InterruptedException {
    register(IntStream.range(0, names.size()).filter(isWanted).boxed().toList());
  }

  private void register(List<Integer> wanted) throws InterruptedException {
    var next = new AtomicInteger();
    long deadline = System.nanoTime() + SplitRun.STEP_MAX.toNanos();
    Harness.runThreads(
        CALLERS,
        _ -> {
          for (int i = next.getAndIncrement(); i < wanted.size(); i = next.getAndIncrement()) {
            insist(wanted.get(i), deadline);
          }
        });
  }

  private void insist(int name, long deadline) throws InterruptedException {
    RosterNode node = node(layout.nodeFor(name, side));
    Pid owner = node.system().spawn(self -> own(self::receive, self.pid()));
    for (var outcome = node.names().register(names.get(name), owner);
        !(outcome instanceof Registration.Registered);
        outcome = node.names().register(names.get(name), owner)) {
      if (System.nanoTime() - deadline > 0 || outcome instanceof Registration.NotAlive) {
        throw new IllegalStateException(
            "expected %s to get %s, got: %s".formatted(owner, names.get(name), outcome));
      }
      Thread.sleep(RETRY_PAUSE);
    }
    grantedNanos.set(name, System.nanoTime());
    owners.put(owner, name);
    if (!node.system().isAlive(owner)) {
      owners.remove(owner); // it has ended before it was recorded
    }
  }

  private void own(Runnable untilExit, Pid self) {
    try {
      untilExit.run();
    } finally {
      Integer name = owners.remove(self);
      if (name != null) {
        endedNanos.set(name, System.nanoTime());
      }
    }
  }

  private int digestOfOwners() {
    return owners.entrySet().stream().mapToInt(it -> digest(it.getValue(), it.getKey())).sum();
  }

  private boolean allFind(int digest) {
    return nodes.values().stream().allMatch(node -> digestOfLookups(node) == digest);
  }

  private int digestOfLookups(RosterNode node) {
    return IntStream.range(0, names.size())
        .map(i -> node.names().whereis(names.get(i)).map(pid -> digest(i, pid)).orElse(0))
        .sum();
  }

  /** The digests of names add up, in any order and across JVMs. */
  private static int digest(int name, Pid owner) {
    return (2 * name + 1) * (31 * owner.hashCode() + owner.nodeName().value().hashCode());
  }

  private static double[] all(AtomicLongArray nanos) {
    return IntStream.range(0, nanos.length()).mapToDouble(nanos::get).toArray();
  }
}
