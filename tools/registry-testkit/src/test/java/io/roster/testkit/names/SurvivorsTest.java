package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.StoredName;
import io.roster.testkit.sim.SeedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three sides meet, whose owners have several names. "a1=x" registers x for a process on a, and
 * "a1=x=2" adds a fence.
 */
class SurvivorsTest {
  static LongStream seeds() {
    return SeedRange.seeds(100);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a lock decides first,          a1=$lock/l a1=x b1=$lock/l b1=x,                b1",
    "locks may stop both,           a1=$lock/l b1=$lock/m b1=$lock/l a1=$lock/m a1=x c1=x, c1",
    "a stale holder does not stay,  a1=$lock/l a1=y a2=x b1=$lock/l b1=x b2=y,      a2 b2",
    "a worker was replaced,         a1=w=1 a1=x b1=w=2 b1=x,                        b1",
    "opposite orders,               b1=x a1=y a1=x b1=y,                            b1",
    "the oldest claimant is stopped, a1=x b1=x c1=y a1=y,                           b1 c1",
    "a cycle of three,              b1=x c1=y a1=z c1=x a1=y b1=z,                  b1",
    "a cycle of four,               a1=w b1=x a2=y b2=z b1=w a2=x b2=y a1=z,        a1 a2",
    "a third side breaks a cycle,   a1=x b1=y b1=x a1=y c1=z a1=z,                  b1 c1",
  })
  void each_name_goes_to_its_oldest_claimant_that_survives(
      String title, String registrations, String survivors) {
    for (long seed = 0; seed < 10; seed++) {
      var sides = new Sides(seed, Resolver.KEEP_OLDER, List.of(registrations.split(" ")));

      sides.heal();

      assertThat(String.join(" ", sides.survivors())).as("seed %d", seed).isEqualTo(survivors);
      sides.assertSettled();
    }
  }

  @Test
  void a_resolver_decides_each_name_alone() {
    var sides = new Sides(1, Resolver.KEEP_NEWER, List.of("a1=x", "b1=y", "b1=x", "a1=y"));

    sides.heal();

    assertThat(sides.survivors()).isEmpty();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {0, 1, 2, 3, 4, 5})
  void every_second_owner_of_a_long_chain_survives(long seed) {
    var registrations = new ArrayList<String>();
    for (int i = 0; i < 100; i++) {
      registrations.addAll(List.of("a" + i + "=x" + i, "b" + i + "=x" + i));
      registrations.addAll(List.of("b" + i + "=y" + i, "a" + (i + 1) + "=y" + i));
    }
    var sides = new Sides(seed, Resolver.KEEP_OLDER, registrations);

    sides.heal();

    assertThat(sides.survivors()).hasSize(101).allMatch(it -> it.startsWith("a"));
  }

  @Test
  void more_cycles_than_open_contests_leave_one_owner_each() {
    var registrations = new ArrayList<String>();
    for (int i = 0; i < 2_500; i++) {
      for (String form : List.of("a#=x#", "b#=y#", "b#=x#", "a#=y#")) {
        registrations.add(form.replace("#", Integer.toString(i)));
      }
    }
    var sides = new Sides(1, Resolver.KEEP_OLDER, registrations);

    sides.heal();

    assertThat(sides.survivors()).hasSize(2_500).allMatch(it -> it.startsWith("a"));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_name_is_lost_only_to_an_owner_that_remains(long seed) {
    var random = new Random(seed);
    int owners = random.nextInt(1, 30);
    var registrations = new ArrayList<String>();
    for (int i = 0; i < 20; i++) {
      String name = (random.nextInt(10) == 0 ? Claim.LOCK_PREFIX : "n") + i;
      for (String node : List.of("a", "b", "c")) {
        registrations.add(node + random.nextInt(owners) + "=" + name);
      }
    }
    Collections.shuffle(registrations, random);
    var sides = new Sides(seed, Resolver.KEEP_OLDER, registrations.subList(0, 45));

    sides.heal();

    sides.assertSettled();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void both_losers_get_the_best_claim_by_a_resolver_or_a_token(long seed) {
    var sides =
        new Sides(
            seed,
            Resolver.KEEP_NEWER,
            List.of("a1=x", "b1=x", "c1=x", "a2=$lock/l", "b2=$lock/l", "c2=$lock/l"));

    sides.heal();

    assertThat(sides.winners()).hasSize(4).allMatch(it -> sides.isAlive(it.owner()));
  }

  @Test
  void a_member_that_flaps_and_sends_nothing_delays_a_conflict_briefly() {
    var sides = new Sides(1, Resolver.KEEP_OLDER, List.of("a1=x", "b1=x"));
    NamesSim cluster = sides.cluster;
    var flap = new NamesInput.MemberUp(cluster.on("c").id);
    for (int millis = 0; millis < 30_000; millis += 200) {
      cluster.after(millis, () -> List.of("a", "b").forEach(it -> cluster.on(it).send(flap)));
    }

    cluster.split(Set.of("a", "b"));

    assertThat(cluster.runUntil("a loser", () -> !sides.winners().isEmpty()))
        .isBetween(2_000L, 4_500L);
  }

  private static final class Sides {
    final NamesSim cluster;
    final Map<String, Pid> owners = new TreeMap<>();
    final List<Claim> claims = new ArrayList<>();

    /** With an even seed, a loser exits at once. */
    Sides(long seed, Resolver resolver, List<String> registrations) {
      cluster = new NamesSim(seed, resolver, "a", "b", "c");
      cluster.split(Set.of("a"));
      cluster.split(Set.of("b"));
      cluster.runFor(3_000);
      for (String registration : registrations) {
        String[] parts = registration.split("=", 3);
        SimNameNode node = cluster.on(parts[0].substring(0, 1));
        node.loserExitMillis = seed % 2 * 3_000;
        node.register(
            new ProcessName(parts[1]),
            owners.computeIfAbsent(parts[0], _ -> node.spawn()),
            parts.length > 2 ? Map.of(Claim.FENCE, parts[2]) : Map.of(),
            new NamesInput.Mode.Unique());
        cluster.runFor(2);
      }
      cluster.runFor(1_000);
      cluster.nodes().forEach(node -> claims.addAll(node.published.values()));
    }

    void heal() {
      cluster.heal();
      cluster.runFor(9_000);
    }

    boolean isAlive(Pid owner) {
      return cluster.on(owner.nodeName().value()).alive.contains(owner);
    }

    List<String> survivors() {
      return owners.entrySet().stream()
          .filter(it -> isAlive(it.getValue()))
          .map(Map.Entry::getKey)
          .toList();
    }

    List<Claim> winners() {
      return cluster.nodes().stream().flatMap(node -> node.winners.values().stream()).toList();
    }

    void assertSettled() {
      assertThat(winners()).allMatch(it -> Claim.isLock(it.name()) || isAlive(it.owner()));
      assertThat(cluster.nodes()).allMatch(node -> node.table.isIdle());
      claims.stream().filter(it -> isAlive(it.owner())).forEach(this::assertKept);
    }

    private void assertKept(Claim before) {
      ProcessName name = before.name();
      Claim now = cluster.on("a").lookup(name);
      assertThat(now.id()).isEqualTo(before.id());
      assertThat(cluster.nodes()).allMatch(node -> node.lookup(name).equals(now));
      assertThat(cluster.store.read("a", name)).contains(new StoredName.Held(now));
      assertThat(claims)
          .filteredOn(it -> it.name().equals(name) && !it.equals(before))
          .allMatch(it -> it.epoch() < now.epoch());
    }
  }
}
