package io.roster.testkit.shards;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.server.CallFailure;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.testkit.sim.Simulation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which nodes run the workers when they do not all reach each other and the database. */
class WorkingSideTest {

  private static ShardsSim cluster(int nodes, long seed) {
    return new ShardsSim(new Simulation(seed), new ShardsSim.Plan(nodes, true));
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 10);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_survivor_of_two_works_although_it_would_lose_a_tie(long seed) {
    ShardsSim world = cluster(2, seed);
    Duration begin = world.simulation.now();

    var _ = world.kill(world.nodes().getFirst());

    world.awaitCalm();
    assertThat(world.simulation.now().minus(begin)).isLessThan(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_larger_side_works(long seed) {
    ShardsSim world = cluster(3, seed);

    var _ = world.split(world.nodes().subList(0, 1));

    assertOnlySide(world, world.nodes().subList(1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void one_of_two_equal_sides_works(long seed) {
    ShardsSim world = cluster(4, seed);

    Runnable heal = world.split(world.nodes().subList(2, 4));

    assertOnlySide(world, world.nodes().subList(0, 2));
    heal.run();
    world.awaitCalm();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void one_of_three_sides_works_without_a_majority(long seed) {
    ShardsSim world = cluster(5, seed);

    var _ = world.split(world.nodes().subList(1, 3));
    var _ = world.split(world.nodes().subList(3, 5));

    world.simulation.runFor(Duration.ofSeconds(5));
    List<SimShardNode> working =
        world.nodes().stream().filter(it -> it.side().standing() == Standing.WORKING).toList();
    assertThat(working).isIn(world.nodes().subList(1, 3), world.nodes().subList(3, 5));
    assertOnlySide(world, working);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_working_side_continues_after_an_outage_during_a_split(long seed) {
    ShardsSim world = cluster(3, seed);
    List<SimShardNode> larger = world.nodes().subList(1, 3);
    var _ = world.split(world.nodes().subList(0, 1));
    world.awaitCalm(larger);
    List<Ownership> before = world.database.headers();

    Runnable back = world.storeDown();
    world.simulation.runFor(Duration.ofSeconds(10));
    back.run();

    assertOnlySide(world, larger);
    assertThat(world.database.headers()).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void an_outage_moves_nothing(long seed) {
    ShardsSim world = cluster(3, seed);
    List<Ownership> before = world.database.headers();

    Runnable back = world.storeDown();
    world.simulation.runFor(Duration.ofSeconds(10));
    back.run();
    world.simulation.runFor(Duration.ofSeconds(10));

    assertThat(world.database.headers()).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_without_the_database_loses_its_shards_and_forwards_calls(long seed) {
    ShardsSim world = cluster(3, seed);
    SimShardNode cut = world.nodes().getFirst();

    cut.storeCuts++;

    world.awaitCalm(world.nodes().subList(1, 3));
    assertThat(world.readAll(List.of(cut))).allMatch(read -> read.isAnswered);
    world.simulation.runFor(Duration.ofMillis(100)); // the last announcement
    assertThat(cut.shards.all()).isEmpty();
    cut.storeCuts--;
    world.awaitCalm();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_without_the_database_and_the_other_nodes_gives_up_its_shards(long seed) {
    ShardsSim world = cluster(3, seed);
    SimShardNode cut =
        world.nodes().stream().filter(it -> !it.node.isEmpty()).findFirst().orElseThrow();

    cut.storeCuts++;
    Runnable heal = world.split(List.of(cut));
    world.simulation.runFor(Duration.ofSeconds(6));

    assertThat(cut.shards.all()).isEmpty();
    cut.storeCuts--;
    heal.run();
    world.awaitCalm();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_new_node_on_a_backup_of_the_database_opens_no_shard_and_is_refused(long seed) {
    ShardsSim world = cluster(3, seed);
    var backup = new InMemoryDatabase(world.database.id(), ShardsSim.SHARDS);
    world.nodes().forEach(node -> backup.beat(node.presence(node.up, 1)));
    var _ = backup.choose(new NodeTable.Side(1, world.nodes().getFirst().side().nodes()));
    world.simulation.runFor(Duration.ofSeconds(10));
    List<Ownership> before = world.database.headers();

    var _ = world.join();
    SimShardNode added = world.nodes().getLast();
    added.database = backup;
    world.simulation.runFor(Duration.ofSeconds(10));

    assertThat(backup.headers()).isEmpty();
    assertThat(world.database.headers()).isEqualTo(before);
    assertThat(added.isRefused).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_fresh_backup_is_recognized_too_and_its_node_forwards_no_call(long seed) {
    ShardsSim world = cluster(3, seed);
    List<Ownership> before = world.database.headers();
    InMemoryDatabase backup = backUp(world);

    var _ = world.join();
    SimShardNode added = world.nodes().getLast();
    added.database = backup;

    assertThat(world.readAll(List.of(added))).noneMatch(read -> read.isAnswered);
    world.simulation.runFor(Duration.ofSeconds(15));
    assertThat(backup.headers()).isEmpty();
    assertThat(world.database.headers()).isEqualTo(before);
    assertThat(added.isRefused).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_node_on_a_backup_takes_nothing_while_the_live_database_is_away(long seed) {
    ShardsSim world = cluster(3, seed);
    InMemoryDatabase backup = backUp(world);
    world.nodes().forEach(node -> node.storeCuts++);
    world.simulation.runFor(Duration.ofSeconds(5));

    var _ = world.join();
    SimShardNode added = world.nodes().getLast();
    added.database = backup;
    world.simulation.runFor(Duration.ofSeconds(20));

    assertThat(added.side().standing()).isEqualTo(Standing.JOINING);
    assertThat(backup.headers()).isEmpty();
  }

  /** Copies the heartbeats and the side as they are now. */
  private static InMemoryDatabase backUp(ShardsSim world) {
    var backup = new InMemoryDatabase(world.database.id(), ShardsSim.SHARDS);
    var reader = new NodeId(new NodeName("reader"), 1);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    NodeTable.Roll roll = world.database.beat(new NodeTable.Presence(reader, address, Set.of(), 0));
    world.database.leave(reader);
    roll.nodes().forEach(backup::beat);
    var _ = backup.choose(new NodeTable.Side(1, roll.side().nodes()));
    return backup;
  }

  /** A node without voters decides as one of an older version does. */
  @ParameterizedTest
  @CsvSource({
    "abc abc abc abc abc, 0, 2",
    "bcd bcd bcd bcd,     2, 4",
    "ac  ac  ac  ac  ac,  2, 5",
    "abc abc -   -   -,   2, 5",
    "-   -   abc abc abc, 2, 5",
    "abc abc abc abc abcd, 2, 5"
  })
  void the_side_with_most_voters_works_if_all_nodes_have_the_same_voters(
      String voters, int from, int to) {
    List<String> lists = Splitter.on(' ').omitEmptyStrings().splitToList(voters);
    Function<NodeName, Set<NodeName>> votersOf =
        node ->
            lists
                .get(node.value().charAt(0) - 'a')
                .chars()
                .filter(Character::isLetter)
                .mapToObj(it -> new NodeName(Character.toString(it)))
                .collect(toSet());
    for (long seed = 1; seed <= 5; seed++) {
      var world =
          new ShardsSim(new Simulation(seed), new ShardsSim.Plan(lists.size(), true), votersOf);

      Runnable heal = world.split(world.nodes().subList(0, 2));

      assertOnlySide(world, world.nodes().subList(from, to));
      heal.run();
      world.awaitCalm();
    }
  }

  @Test
  void clients_are_sent_to_the_working_nodes_beyond_the_cut() {
    var side = cluster(3, 1).nodes().getFirst().side();
    var failed = Set.of(Collections.max(side.nodes()));

    assertThat(side.redirect(failed)).contains(failed);
    assertThat(side.redirect(Set.of())).contains(side.nodes());
  }

  private static void assertOnlySide(ShardsSim world, List<SimShardNode> side) {
    world.simulation.runFor(Duration.ofSeconds(5));
    world.awaitCalm(side);
    List<Ownership> settled = world.database.headers();
    world.simulation.runFor(Duration.ofSeconds(20));

    assertThat(world.database.headers()).isEqualTo(settled);
    assertThat(world.readAll(side)).allMatch(read -> read.isAnswered);
    var others = world.nodes().stream().filter(node -> !side.contains(node)).toList();
    Duration begin = world.simulation.now();
    assertThat(world.readAll(others)).allMatch(read -> read.failure instanceof CallFailure.NotSent);
    assertThat(world.simulation.now()).isEqualTo(begin);
    assertThat(others).allMatch(node -> node.shards.all().isEmpty());
  }
}
