package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Resolver;
import io.roster.testkit.sim.Simulation;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Conflicts with faulty or disagreeing resolvers. */
class ResolverFaultTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  @SuppressWarnings("NullAway") // null is one of the wrong answers
  static Stream<Named<Resolver>> broken() {
    return Stream.of(
        Named.of(
            "throws",
            _ -> {
              throw new IllegalStateException("broken on purpose");
            }),
        Named.of(
            "throws an error",
            _ -> {
              throw new AssertionError("broken on purpose");
            }),
        Named.of("returns null", _ -> null),
        Named.of(
            "returns an unknown claim", claims -> Optional.of(claims.getFirst().withEpoch(99))),
        Named.of(
            "changes the claims",
            claims -> {
              claims.clear();
              return Optional.empty();
            }));
  }

  @ParameterizedTest
  @MethodSource("broken")
  void with_a_broken_resolver_the_older_claim_wins(Resolver resolver) {
    var split = new Split(resolver);

    split.cluster.heal();
    split.cluster.runFor(5_000);

    split.assertOwner(split.older);
    assertThat(split.cluster.on("a").losers).containsExactly(split.newer);
  }

  @Test
  void
      a_resolver_that_takes_the_first_or_the_last_claim_finds_them_in_the_same_order_on_every_node() {
    var first = new Split(claims -> Optional.of(claims.getFirst()));
    var last = new Split(claims -> Optional.of(claims.getLast()));

    for (var split : new Split[] {first, last}) {
      split.cluster.heal();
      split.cluster.runFor(5_000);
    }

    first.assertOwner(first.older);
    last.assertOwner(last.newer);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_random_resolver_still_leaves_one_owner(long seed) {
    var random = new SplittableRandom(seed);
    var split = new Split(claims -> Optional.of(claims.get(random.nextInt(claims.size()))));

    split.cluster.heal();
    split.cluster.runFor(30_000);

    var survivors = split.cluster.nodes().stream().flatMap(node -> node.alive.stream()).toList();
    assertThat(survivors).hasSize(1);
    split.assertOwner(survivors.getFirst());
  }

  @Test
  void if_each_owner_thinks_that_it_wins_the_older_one_finally_wins() {
    var split =
        new Split(
            Resolver.KEEP_NEWER,
            _ -> {
              throw new IllegalStateException("broken on this node alone");
            });

    split.cluster.heal();
    split.cluster.runFor(5_000);
    assertThat(split.cluster.on("a").table.claims(ORDERS)).hasSize(2);
    split.cluster.runFor(10_000);

    split.assertOwner(split.older);
    assertThat(split.cluster.on("a").losers).containsExactly(split.newer);
  }

  @Test
  void if_each_owner_thinks_that_the_other_wins_the_older_one_finally_wins() {
    var split = new Split(Resolver.KEEP_OLDER, Resolver.KEEP_NEWER);

    split.cluster.heal();
    split.cluster.runFor(15_000);

    split.assertOwner(split.older);
    assertThat(split.cluster.on("b").losers).isEmpty();
  }

  /** Time without a link does not count towards the timeout. */
  @Test
  void a_resolver_that_all_nodes_share_decides_however_long_the_owners_could_not_talk() {
    var split = new Split(Resolver.KEEP_NEWER);
    var a = split.cluster.on("a");

    split.cluster.heal();
    split.cluster.runUntil("aware", () -> a.table.claims(ORDERS).size() == 2);
    split.cluster.setLink("a", "b", false);
    split.cluster.runFor(60_000);
    split.cluster.setLink("a", "b", true);
    split.cluster.runFor(5_000);

    split.assertOwner(split.newer);
  }

  static LongStream seeds() {
    return LongStream.range(0, 50);
  }

  /** A name with an owner on each side of a split: the older on b's side, the newer on a's. */
  private static final class Split {
    final NamesSim cluster;
    final Pid older;
    final Pid newer;

    Split(Resolver resolver) {
      this(resolver, resolver);
    }

    /** The resolver of a, and that of all others. */
    Split(Resolver ofNewer, Resolver ofOlder) {
      cluster =
          new NamesSim(
              new Simulation(1), node -> node.equals("a") ? ofNewer : ofOlder, "a", "b", "c");
      cluster.runFor(1_000);
      cluster.split(Set.of("a"));
      cluster.runFor(3_000);
      older = cluster.on("b").spawn();
      cluster.on("b").register(ORDERS, older);
      cluster.runFor(1_000);
      newer = cluster.on("a").spawn();
      cluster.on("a").register(ORDERS, newer);
      cluster.runFor(1_000);
    }

    void assertOwner(Pid owner) {
      for (var node : cluster.nodes()) {
        assertThat(node.lookup(ORDERS).owner()).isEqualTo(owner);
        assertThat(node.table.claims(ORDERS)).hasSize(1);
      }
    }
  }
}
