package io.roster.bench.names;

import com.google.common.collect.Lists;
import com.google.common.primitives.Doubles;
import io.roster.bench.Harness;
import io.roster.bench.Rounds;
import io.roster.bench.load.Figures;
import io.roster.bench.load.NameRounds;
import io.roster.bench.store.Once;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The life of one cluster on loopback: it warms up, fills, loses a node and gets a new one. Each
 * step runs once, when a row first needs it or a later one.
 */
final class NamesRun implements AutoCloseable {

  private static final String PREFIX = "name-";
  private static final int VISIBLE_ROUNDS = 5;
  private static final int TAKEN_OVER = 1_000;

  /** Lets the request reach the node before its first registration is due. */
  private static final Duration LEAD = Duration.ofMillis(200);

  /** The cleanup after a kill goes on when the names are free, and others may wait for it. */
  private static final int AFTERMATH_ROUNDS = 4;

  private final NamesPlan plan;
  private final NamesCluster cluster;
  private final NameRange all;
  private final boolean hasQuorum;

  private final Once<String> token = new Once<>(this::issueToken);
  private final Once<NamesCluster> started = new Once<>(this::start);
  private final Once<Rates> warm = new Once<>(() -> started.get().warmUp());
  private final Once<Filled> filled = new Once<>(this::fill);
  private final Once<Killed> killed = new Once<>(this::kill);

  /** Filling measures the heap only if a row for it comes first. Otherwise all bytes are NaN. */
  private boolean weighs;

  /** The time to register this many names, and the heap that each takes on the fullest node. */
  record Stage(int names, double seconds, double bytes) {

    double rate() {
      return names / seconds;
    }
  }

  /** {@code copyBytes} is the part of a name's heap that Hazelcast's copy takes. */
  record Filled(Stage tenth, Stage whole, double copyBytes, long failed) {

    double ownBytes() {
      return whole.bytes() - copyBytes;
    }

    double memoryGrowth() {
      return whole.bytes() / tenth.bytes();
    }

    double timeGrowth() {
      return tenth.rate() / whole.rate();
    }
  }

  /** In seconds. */
  record Killed(double free, double lookup, double call, double registration, long failed) {}

  /** In seconds. */
  record Joined(double inSync, double ready) {}

  NamesRun(NamesPlan plan, boolean hasQuorum) {
    this.hasQuorum = hasQuorum;
    this.plan = plan;
    cluster = new NamesCluster(plan, hasQuorum ? "voters" : "roster");
    all = NameRange.of(PREFIX, plan.names());
  }

  Rounds rate(String workload) throws Exception {
    return warm.get().rate(workload);
  }

  Race race() throws Exception {
    warm.get().cluster().tellAll("spawn " + NameRounds.PROCESSES);
    try {
      return Race.run(cluster, !plan.warmUp().isZero());
    } finally {
      cluster.tellAll("stop");
    }
  }

  /** Like {@link #filled}, with the bytes. Must be called before it. */
  Filled weighed() throws Exception {
    weighs = true;
    return filled.get();
  }

  Filled filled() throws Exception {
    return filled.get();
  }

  Killed killed() throws Exception {
    return killed.get();
  }

  Rates startHttpCallers() throws Exception {
    started.get().tellAll("serve");
    var entry = cluster.node(0);
    String remote = NamesNode.SERVER + cluster.node(1).name();
    var _ = entry.ask("await " + remote);
    var arguments =
        List.of(
            token.get(),
            String.valueOf((int) entry.ask("http-port")),
            String.valueOf((int) entry.ask("open-echo")),
            NamesNode.SERVER + entry.name(),
            remote);
    return cluster
        .addClients(HttpCallers.class, arguments)
        .warmUp("echo", "remote", plan.clientWarmUp());
  }

  void stopClients() {
    cluster.stopClients();
  }

  private NamesCluster start() throws Exception {
    if (hasQuorum) {
      cluster.start(_ -> cluster.addVoter());
      return cluster;
    }
    var _ = token.get();
    cluster.start(
        number ->
            number == 1
                ? cluster.addNode(Place.HERE, "tokens=" + tokensFile())
                : cluster.addNode(Place.HERE));
    return cluster;
  }

  private String issueToken() throws IOException {
    Files.createDirectories(plan.logs());
    return HttpTokens.issue(
        tokensFile(),
        "bench",
        List.of(Verb.CALL),
        List.of(NamesNode.SERVER),
        List.of(NamesNode.GET));
  }

  private Path tokensFile() {
    return plan.logs().resolve("http-tokens.jsonl");
  }

  /** The 99th percentile of the milliseconds until the last node sees a name. */
  Rounds visibility() throws Exception {
    var _ = warm.get();
    int perRound = (int) (plan.round().toMillis() * Visibility.PER_SECOND / 1_000);
    var _ = delays(perRound);
    var _ = delays(perRound);
    return Rounds.repeat(NamesCluster.ROUNDS, () -> p99(delays(VISIBLE_ROUNDS * perRound)));
  }

  private double p99(double[] delays) {
    cluster.report(
        "visible after %.1f ms in the median, %.1f ms at worst"
            .formatted(Figures.percentile(delays, 50), Figures.percentile(delays, 100)));
    return Figures.percentile(delays, 99);
  }

  private double[] delays(int count) throws InterruptedException {
    cluster.tellAll("watch " + count);
    var _ = cluster.node(0).ask("spawn " + NameRounds.PROCESSES);
    try {
      long start = System.nanoTime() + LEAD.toNanos();
      var _ = cluster.node(0).ask("pace " + start);
      return Figures.worst(cluster.ask(_ -> "delays " + start));
    } finally {
      var _ = cluster.node(0).ask("stop");
      cluster.tellAll("unwatch");
      var _ = cluster.takeFailed("a round at a fixed rate");
    }
  }

  private Filled fill() throws Exception {
    var _ = warm.get();
    if (weighs) {
      var _ = cluster.node(0).ask("reset-duplicate");
    }
    double[] empty = heaps();
    double first = register(NameRange.of(PREFIX, plan.tenth()));
    double[] few = heaps();
    double copyBytes = weighs ? copyBytes(few) : Double.NaN;
    double rest = register(new NameRange(PREFIX, plan.tenth(), plan.names(), 1));
    double[] full = heaps();
    return new Filled(
        new Stage(plan.tenth(), first, Figures.largestGrowth(empty, few) / plan.tenth()),
        new Stage(plan.names(), first + rest, Figures.largestGrowth(empty, full) / plan.names()),
        copyBytes,
        cluster.takeFailed("filling"));
  }

  /** Each node registers a share. Returns the seconds until every node finds every name. */
  private double register(NameRange range) throws InterruptedException {
    cluster.report("registering %,d names".formatted(range.size()));
    long begun = System.nanoTime();
    cluster.tell(index -> "fill " + range.share(index, cluster.size()));
    cluster.tellAll("find " + range);
    return Harness.secondsSince(begun);
  }

  private double[] heaps() throws InterruptedException {
    if (!weighs) {
      return new double[] {Double.NaN};
    }
    double[] bytes = cluster.askAll("heap");
    var megabytes = Arrays.stream(bytes).mapToObj(heap -> "%.1f".formatted(heap / 1e6)).toList();
    cluster.report("live heaps of " + String.join(", ", megabytes) + " MB");
    return bytes;
  }

  private double copyBytes(double[] before) throws InterruptedException {
    double entries = cluster.sum("duplicate " + PREFIX);
    double growth = Arrays.stream(heaps()).sum() - Arrays.stream(before).sum();
    var _ = cluster.node(0).ask("reset-duplicate");
    if (entries < plan.tenth()) {
      throw new IllegalStateException(
          "expected %d names in Hazelcast's map, got: %.0f".formatted(plan.tenth(), entries));
    }
    return growth / entries;
  }

  /** The microseconds of a list inside and outside, among a hundredth of the names. */
  List<Rounds> listsAmongFew() throws Exception {
    var few = NameRange.of(NameRounds.PREFIX, plan.names() / 100);
    var node = warm.get().driver();
    var _ = node.ask("spawn 1");
    var _ = node.ask("contend " + few);
    var _ = lists(few);
    List<Rounds> micros = lists(few);
    var _ = node.ask("stop");
    return micros;
  }

  List<Rounds> listsAmongAll() throws Exception {
    var _ = filled.get();
    return lists(all);
  }

  private List<Rounds> lists(NameRange range) throws InterruptedException {
    var inside = new ArrayList<Double>();
    var outside = new ArrayList<Double>();
    for (int i = 0; i < NamesCluster.ROUNDS; i++) {
      double[] micros = cluster.node(0).askList("lists " + range + " " + plan.round().dividedBy(2));
      inside.add(micros[0]);
      outside.add(micros[1]);
    }
    return List.of(new Rounds(inside), new Rounds(outside));
  }

  /** The lookups per second of a node and of a bare map. */
  List<Rounds> lookUp() throws Exception {
    var _ = filled.get();
    var passes = Doubles.asList(cluster.node(0).askList("lookups " + all));
    return Lists.partition(passes, passes.size() / 2).stream().map(Rounds::new).toList();
  }

  /** The names of one of the first three nodes: a range from each stage of filling. */
  private List<NameRange> namesOf(int index) {
    return List.of(
        NameRange.of(PREFIX, plan.tenth()).share(index, NamesCluster.NODES),
        new NameRange(PREFIX, plan.tenth(), plan.names(), 1).share(index, NamesCluster.NODES));
  }

  private Killed kill() throws Exception {
    var _ = filled.get();
    cluster.awaitMembers();
    cluster.tellAll("serve");
    cluster.tellAll("spawn 1");
    for (int index = 0; index < 2; index++) {
      int other = 1 - index;
      var _ =
          cluster
              .node(index)
              .ask("stand-by " + namesOf(other).getLast() + " " + cluster.node(other).name());
    }
    Thread.sleep(plan.round());
    cluster.report("killing a node");
    long begun = System.nanoTime();
    cluster.killLast();
    for (NameRange range : namesOf(2)) {
      cluster.tellAll("miss " + range);
    }
    cluster.report("no lookup finds its names after %.2f s".formatted(Harness.secondsSince(begun)));
    cluster.tell(index -> "take " + namesOf(2).getLast().sample(TAKEN_OVER).share(index, 2));
    double free = Harness.secondsSince(begun);
    cluster.report("its names can be registered after %.2f s".formatted(free));
    Thread.sleep(plan.round().multipliedBy(AFTERMATH_ROUNDS));
    cluster.awaitMembers();
    double[] waits = Figures.worst(cluster.ask(_ -> "waits"));
    return new Killed(free, waits[0], waits[1], waits[2], cluster.takeFailed("the kill"));
  }

  Joined join() throws Exception {
    var _ = killed.get();
    cluster.tellAll("stop");
    cluster.report("registering the names of the killed node again");
    for (NameRange range : namesOf(2)) {
      cluster.tell(index -> "fill " + range.share(index, 2));
    }
    cluster.tellAll("find " + all);
    var _ = cluster.takeFailed("filling");
    cluster.report("starting a new node");
    var joiner = cluster.addNode(Place.HERE);
    var _ = joiner.awaitReady();
    double[] seconds = joiner.askList("sync " + all);
    return new Joined(seconds[0], seconds[1]);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
