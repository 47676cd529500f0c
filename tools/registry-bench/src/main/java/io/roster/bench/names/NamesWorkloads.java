package io.roster.bench.names;

import io.roster.bench.Group;
import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Suite;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.beam.BeamPeer;
import io.roster.bench.discovery.StartRun;
import io.roster.bench.names.NamesBench.Peers;
import io.roster.bench.store.Once;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The rows of {@code roster bench names} and their goals. */
final class NamesWorkloads implements AutoCloseable {

  private static final String SINGLE = "register and unregister, one by one";
  private static final String MANY = "register from 1,000 processes";

  private final NamesPlan plan;
  private final Peers peers;
  private final Optional<Path> archive;
  private final NamesRun run;
  private final NamesRun voters;
  private final Peer hazelcast = Peer.of("Hazelcast", (_, _) -> onHazelcast()).late(this::close);
  private final Peer beam = BeamPeer.ERLANG_NODES.late(this::close);
  private final Peer cachedZooKeeper;
  private final Peer zooKeeper;

  NamesWorkloads(NamesPlan plan, Peers peers, Optional<Path> archive) {
    this.archive = archive;
    this.plan = plan;
    this.peers = peers;
    run = new NamesRun(plan, false);
    voters = new NamesRun(plan, true);
    cachedZooKeeper = new ZooKeeperRun(plan).cached().late(this::close);
    zooKeeper = new ZooKeeperRun(plan).uncached().late(this::close);
  }

  private Map<String, Rounds> onHazelcast() throws Exception {
    try (var members = new NamesCluster(plan, "hazelcast", NamesCluster.timed(JvmKind.PLAIN))) {
      members.startHazelcast();
      Rates warm = members.warmUp();
      return Map.of("single", warm.rate("single"), "many", warm.rate("many"));
    }
  }

  /** The groups are in the order in which they change the cluster. */
  Suite suite(boolean canSplit) {
    var groups = new ArrayList<Group>();
    if (System.getProperty("os.name").equals("Linux")) {
      groups.add(start());
    }
    groups.addAll(new EverydayRun(plan, peers == Peers.ALL).groups());
    groups.addAll(DiscoveryRun.groups(plan, peers));
    Collections.addAll(
        groups,
        LeasedHeap.group(plan, false),
        LeasedHeap.group(plan, true),
        LeaseRates.plain(plan, peers, zooKeeper),
        LeaseRates.encrypted(plan, peers),
        onVoters("single", SINGLE, 4),
        onVoters("many", MANY, 25),
        race());
    groups.addAll(withoutQuorum().stream().map(group -> group.after(voters::close)).toList());
    if (canSplit) {
      groups.add(heal().after(this::close));
    }
    return new Suite("names", groups);
  }

  private Group start() {
    var options = new ArrayList<>(NamesCluster.weighed(JvmKind.REGISTRY));
    options.addAll(plan.jvmOptions());
    return new StartRun(
            archive, options, plan.logs(), plan.round().multipliedBy(5), NamesCluster.ROUNDS)
        .group(peers == Peers.ALL);
  }

  private List<Group> withoutQuorum() {
    var groups = new ArrayList<>(List.of(single(), many(), http()));
    for (Group group :
        List.of(
            visible(),
            lists(plan.names() / 100, run::listsAmongFew),
            heap(),
            growth(),
            lists(plan.names(), run::listsAmongAll),
            lookup(),
            kill(),
            join())) {
      groups.add(group.after(run::stopClients));
    }
    return groups;
  }

  private Group single() {
    var work = Workload.rate(SINGLE, _ -> run.rate("single"));
    if (peers == Peers.ALL) {
      work = work.versus(hazelcast, "single", 1 / 1.3).versus(beam, "remote_names_single", 4);
    }
    return Group.of("single", work);
  }

  private Group many() {
    var work = Workload.rate(MANY, _ -> run.rate("many"));
    if (peers == Peers.ALL) {
      work = work.versus(hazelcast, "many", 0.5).versus(beam, "remote_names_many", 50);
    }
    return Group.of("many", work);
  }

  private Group onVoters(String key, String title, double goal) {
    var work = Workload.rate("voters: " + title, _ -> voters.rate(key));
    if (peers != Peers.NONE) {
      work = work.versus(cachedZooKeeper, key, goal).versus(zooKeeper, key);
    }
    return Group.of(key, work);
  }

  private Group race() {
    var race = new Once<>(voters::race);
    var owners =
        Workload.single(
            "race of three nodes: most owners of a name", Unit.TIMES, _ -> race.get().owners());
    var rate = Workload.rate("race of three nodes: names decided", _ -> race.get().rate());
    var one = new Threshold.AtMost(1);
    return new Group(
        "race",
        peers == Peers.NONE
            ? List.of(owners.withGoal(one), rate)
            : List.of(
                owners.versus(cachedZooKeeper, "owners", one),
                rate.versus(cachedZooKeeper, "race")));
  }

  /** Has no first minute, because the nodes may have run other groups. */
  private Group http() {
    var callers = new Once<>(run::startHttpCallers);
    var bare = Peer.ofEach("bare route", Map.of("echo", _ -> callers.get().rate("echo")));
    return Group.of(
        "http",
        Workload.rate(
                "HTTP calls to a name on another node",
                _ -> callers.get().rate("remote").withFirstMinute(null))
            .versus(bare, "echo", 0.5),
        Workload.rate(
                "HTTP calls to a name on the same node",
                _ -> callers.get().rate("local").withFirstMinute(null))
            .versus(bare, "echo", 0.5));
  }

  private Group visible() {
    String title = "on every node at 10,000 a second, p99";
    return Group.of(
        "visible", Workload.of(title, Unit.MILLISECONDS, _ -> run.visibility()).atMost(20));
  }

  private static Group lists(int names, Callable<List<Rounds>> measurement) {
    var micros = new Once<>(measurement);
    String title = "list 10 of %,d names ".formatted(names);
    return Group.of(
        "lists",
        Workload.of(title + "in a node", Unit.MICROSECONDS, _ -> micros.get().get(0)),
        Workload.of(title + "from a client", Unit.MICROSECONDS, _ -> micros.get().get(1)));
  }

  private Group heap() {
    return Group.of(
        "heap",
        atMost(220, "bytes for a name on each node", Unit.BYTES, _ -> run.weighed().ownBytes()),
        Workload.single(
            "bytes for Hazelcast's copy on each node", Unit.BYTES, _ -> run.weighed().copyBytes()));
  }

  private Group growth() {
    String sizes = "%,d names to %,d".formatted(plan.names(), plan.tenth());
    return Group.of(
        "growth",
        atMost(1.2, "memory for a name, " + sizes, Unit.TIMES, _ -> run.weighed().memoryGrowth()),
        atMost(1.5, "time for a name, " + sizes, Unit.TIMES, _ -> run.filled().timeGrowth()),
        Workload.rate(
            "filling with %,d names".formatted(plan.names()),
            _ -> Rounds.of(run.filled().whole().rate())),
        atMost(0, "filling: failed registrations", Unit.TIMES, _ -> run.filled().failed()));
  }

  private Group lookup() {
    var rates = new Once<>(run::lookUp);
    var map = Peer.ofEach("ConcurrentHashMap", Map.of("get", _ -> rates.get().get(1)));
    var work =
        Workload.rate("whereis among %,d names".formatted(plan.names()), _ -> rates.get().get(0));
    return Group.of("lookup", work.versus(map, "get", 0.8));
  }

  private Group kill() {
    return Group.of(
        "kill",
        atMost(1.5, "kill -9: its names are free", Unit.SECONDS, _ -> run.killed().free()),
        atMost(1, "kill -9: longest wait of a whereis", Unit.SECONDS, _ -> run.killed().lookup()),
        atMost(1, "kill -9: longest call", Unit.SECONDS, _ -> run.killed().call()),
        atMost(
            1,
            "kill -9: longest other registration",
            Unit.SECONDS,
            _ -> run.killed().registration()),
        Workload.single("kill -9: failed operations", Unit.TIMES, _ -> run.killed().failed()));
  }

  private Group join() {
    var joined = new Once<>(run::join);
    return Group.of(
        "join",
        atMost(5, "join: the node finds every name", Unit.SECONDS, _ -> joined.get().inSync()),
        Workload.single("join: the node is ready", Unit.SECONDS, _ -> joined.get().ready()));
  }

  private Group heal() {
    String title = "heal of %,d conflicts: one owner each".formatted(plan.tenth());
    var times = new Once<>(() -> Heal.twice(plan));
    return Group.of(
        "heal",
        Workload.single(title + ", in cold JVMs", Unit.SECONDS, _ -> times.get().first()),
        atMost(6, title, Unit.SECONDS, _ -> times.get().second()));
  }

  private static Workload atMost(
      double bound, String title, Unit unit, Workload.Round measurement) {
    return Workload.single(title, unit, measurement).atMost(bound);
  }

  @Override
  public void close() {
    voters.close();
    run.close();
  }
}
