package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Lab.patiently;
import static io.roster.testkit.compatibility.program.AdminPort.rows;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.testkit.compatibility.program.LedgerClient;
import io.roster.testkit.compatibility.service.LockLoad;
import io.roster.testkit.compatibility.subscription.Customer;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows {@code docs/operations/upgrading.md} while a client of the last release writes. A call
 * that fails has an unknown outcome, and is allowed. With voters, {@link LockLoad} also runs.
 */
@Tag("compatibility")
@Tag("slow")
@Timeout(value = 20, unit = MINUTES)
@ParameterizedClass(name = "voters: {0}")
@ValueSource(booleans = {false, true})
class RollingUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<String> DECLARED = List.of("till-1", "till-2", "till-3", "till-4");
  private static final List<String> ALL_TYPES = List.of("book", "list", "set", "map");
  private static final List<String> MERGED_TYPES = List.of("set", "map");

  @Parameter boolean hasVoters;

  private final Build release = Build.lastRelease();
  private final Map<String, Lab.Node> nodes = new HashMap<>();
  private final List<Jvm> lockLoads = new ArrayList<>();
  @AutoClose private final Lab lab = new Lab("rolling-upgrade");
  @AutoClose private final RelayNetwork network = lab.openNetwork(NODES);

  /** What nodes that were cut off have acknowledged. The numbers are negative. */
  private final ListMultimap<String, Long> loneWrites = ArrayListMultimap.create();

  RollingUpgradeIT() throws IOException {}

  /**
   * Nothing loads the idle states while nodes are replaced, so only the store's copies carry them.
   */
  @Test
  void states_in_memory_survive_an_upgrade_and_a_rollback() throws Exception {
    startAll();
    for (var worker : DECLARED) {
      node("a").admin().declare(worker);
    }
    Load load = startLoad(ALL_TYPES, DECLARED);

    for (var build : List.of(Build.current(), release)) {
      for (var name : NODES) {
        replace(build, name, load);
      }
      load.awaitWrites(load.rare());
      var acknowledged = load.acknowledged();
      var stored = read(build, load.all());
      for (var worker : load.all()) {
        assertThat(stored.get(worker))
            .as("%s, read by the %s client", worker, build.label())
            .doesNotHaveDuplicates()
            .containsSubsequence(acknowledged.get(worker));
      }
    }
  }

  /** Clients of release 7 know only the public secret, so they must stop before the last round. */
  @Test
  void states_in_memory_survive_the_change_of_the_default_secret_and_the_way_back()
      throws Exception {
    startAll();
    Load load = startLoad(ALL_TYPES, List.of());
    restartAll(Build.current(), Lab.Round.FIRST);
    restartAll(Build.current(), Lab.Round.SECOND);
    load.awaitWrites(load.busy());
    for (Jvm client : Iterables.concat(lockLoads, List.of(load.writer()))) {
      client.process().destroyForcibly().waitFor();
    }
    lockLoads.clear();

    restartAll(Build.current(), Lab.Round.LAST);

    assertStored(Build.current(), load);
    lab.node(release, "stranger", "a").jvm().awaitFailure("a refusal");

    restartAll(Build.current(), Lab.Round.SECOND);
    restartAll(Build.current(), Lab.Round.FIRST);
    restartAll(release, Lab.Round.FIRST);

    assertStored(release, load);
  }

  private void restartAll(Build build, Lab.Round round) throws Exception {
    lab.enter(round);
    for (var name : NODES) {
      node(name).jvm().stop();
      start(build, name);
      awaitHealthy();
    }
  }

  private void assertStored(Build build, Load load) throws Exception {
    var acknowledged = load.acknowledged();
    var stored = read(build, load.all());
    for (var worker : load.all()) {
      assertThat(stored.get(worker))
          .as("%s, read by the %s client", worker, build.label())
          .doesNotHaveDuplicates()
          .containsAll(acknowledged.get(worker));
    }
  }

  @Test
  void splits_in_an_upgrade_and_a_rollback_lose_no_write_in_memory() throws Exception {
    upgradeSplitAndRollBack(!hasVoters);
  }

  @Test
  @Requires(Requirement.POSTGRES)
  void splits_in_an_upgrade_and_a_rollback_lose_no_write_in_postgresql() throws Exception {
    try (var server = LocalPostgres.start()) {
      lab.setOption("roster.store", server.url());
      upgradeSplitAndRollBack(false);
    }
  }

  /** Cuts off the only new node, then the only old one, and an old one after its rollback. */
  private void upgradeSplitAndRollBack(boolean doBothSidesWrite) throws Exception {
    startAll();
    Load load = startLoad(MERGED_TYPES, List.of());

    replace(Build.current(), "a", load);
    splitAndHeal("a", load, doBothSidesWrite);
    replace(Build.current(), "b", load);
    splitAndHeal("c", load, doBothSidesWrite);
    replace(Build.current(), "c", load);
    assertNothingLost(Build.current(), load);

    replace(release, "a", load);
    splitAndHeal("a", load, doBothSidesWrite);
    replace(release, "b", load);
    replace(release, "c", load);
    assertNothingLost(release, load);
  }

  private void splitAndHeal(String lone, Load load, boolean doBothSidesWrite) throws IOException {
    List<String> others = NODES.stream().filter(it -> !it.equals(lone)).toList();
    network.split(List.of(List.of(lone), others));
    awaitSide(List.of(lone));
    awaitSide(others);
    for (String worker : doBothSidesWrite ? load.busy() : List.<String>of()) {
      long number = -1L - loneWrites.size();
      node(lone).admin().add(worker, number);
      loneWrites.put(worker, number);
    }
    load.awaitWrites(load.busy());

    network.heal();
    awaitHealthy();
    load.awaitWrites(load.busy());
  }

  private void awaitSide(List<String> side) {
    for (String name : side) {
      node(name)
          .admin()
          .awaitJson(
              "GET /members",
              "",
              json ->
                  rows(json.getAsJsonObject().get("members")).stream()
                      .filter(it -> !it.get("state").getAsString().equals("dead"))
                      .map(it -> it.get("name").getAsString())
                      .toList()
                      .equals(side));
    }
  }

  /** A repeated write to a lone node may count twice, but the client never repeats one. */
  private void assertNothingLost(Build build, Load load) throws Exception {
    load.awaitWrites(load.rare());
    var acknowledged = load.acknowledged();
    acknowledged.putAll(loneWrites);
    var stored = read(build, load.all());
    for (var worker : load.all()) {
      assertThat(stored.get(worker))
          .as("%s, read by the %s client", worker, build.label())
          .containsAll(acknowledged.get(worker))
          .filteredOn(number -> number > 0)
          .doesNotHaveDuplicates();
    }
    System.out.printf("%d acknowledged writes are stored%n", acknowledged.size());
  }

  private void startAll() throws IOException {
    if (hasVoters) {
      lab.setOption("roster.quorum.voters", NODES);
      lab.setOption("roster.cluster.client-owns", List.of("shop/"));
    }
    for (var name : NODES) {
      start(release, name);
    }
    awaitHealthy();
    if (hasVoters) {
      lab.compileClients(Customer.class);
      lab.compileClients(LockLoad.class);
      lockLoads.add(lab.run(release, LockLoad.class, List.of(lab.linkAddresses(NODES))));
    }
  }

  private void replace(Build build, String name, Load load) throws Exception {
    load.awaitWrites(load.busy());
    node(name).jvm().stop();
    start(build, name);
    awaitHealthy();
  }

  private void start(Build build, String name) throws IOException {
    nodes.put(name, lab.node(build, name, NODES.toArray(String[]::new)));
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void awaitHealthy() throws IOException {
    for (var node : nodes.values()) {
      node.awaitReady();
    }
    for (var node : nodes.values()) {
      node.admin().awaitRows("/nodes", others -> others.size() == NODES.size() - 1);
      node.admin()
          .awaitRows("/doctor", all -> all.stream().allMatch(it -> it.get("ok").getAsBoolean()));
    }
    for (Jvm client : lockLoads) {
      client.check("step-" + client.lines().size());
    }
  }

  private Load startLoad(List<String> types, List<String> declared) throws IOException {
    var busy = Stream.concat(declared.stream(), ids(types, "busy").stream()).toList();
    var idle = ids(types, LedgerClient.IDLE);
    var rare = ids(types, LedgerClient.RARE);
    var all = Stream.of(busy, idle, rare).flatMap(List::stream).toList();
    var load = new Load(client(release, "write", all), busy, rare, all);
    patiently("the writes of the idle workers")
        .until(
            load::acknowledged,
            now -> idle.stream().allMatch(it -> now.get(it).size() == LedgerClient.IDLE_WRITES));
    return load;
  }

  private static List<String> ids(List<String> types, String suffix) {
    return types.stream()
        .flatMap(type -> Stream.of(1, 2, 3).map(id -> type + "/" + id + "-" + suffix))
        .toList();
  }

  private ListMultimap<String, Long> read(Build build, List<String> workers) throws Exception {
    return numbers(client(build, "read", workers).awaitSuccess(), "stored");
  }

  private Jvm client(Build build, String mode, List<String> workers) throws IOException {
    var arguments = new ArrayList<>(List.of(mode, lab.linkAddresses(NODES)));
    arguments.addAll(workers);
    return lab.run(build, LedgerClient.class, arguments);
  }

  /** A {@link LedgerClient} that writes, with the names of its workers. */
  private record Load(Jvm writer, List<String> busy, List<String> rare, List<String> all) {

    ListMultimap<String, Long> acknowledged() throws IOException {
      return numbers(writer.lines(), "acknowledged");
    }

    /** Waits for two more writes to each worker: the first may have been stored already. */
    void awaitWrites(List<String> workers) throws IOException {
      var before = acknowledged();
      patiently("further writes, see " + writer.log())
          .until(
              this::acknowledged,
              now ->
                  workers.stream().allMatch(it -> now.get(it).size() >= before.get(it).size() + 2));
    }
  }

  /** The numbers of one event of a {@link LedgerClient}, by worker. */
  private static ListMultimap<String, Long> numbers(List<String> lines, String event) {
    ListMultimap<String, Long> numbers = ArrayListMultimap.create();
    for (var line : lines) {
      var words = line.split(" ", 3);
      if (words[0].equals(event)) {
        numbers.put(words[1], Long.valueOf(words[2]));
      }
    }
    return numbers;
  }
}
