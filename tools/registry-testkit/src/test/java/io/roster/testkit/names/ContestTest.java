package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Two owners settle their conflict although messages are lost and the name store is away. */
class ContestTest {
  private static final ProcessName NAME = new ProcessName("orders");

  /** Only b knows both claims, and its messages to a are dropped. The claim of a is older. */
  private static final class Conflict {
    final NamesSim cluster;
    final SimNameNode a;
    final SimNameNode b;
    final Claim older;
    final Claim newer;

    Conflict(Resolver resolver) {
      cluster = new NamesSim(1, resolver, "a", "b");
      a = cluster.on("a");
      b = cluster.on("b");
      cluster.split(Set.of("b"));
      cluster.runFor(3_000);
      a.register(NAME, a.spawn());
      cluster.runFor(100);
      b.register(NAME, b.spawn());
      cluster.runFor(1_000);
      older = a.lookup(NAME);
      newer = b.lookup(NAME);

      cluster.store.unavailableRate = 1;
      cluster.lossRate = 1;
      cluster.heal();
      cluster.runFor(2_000);
      cluster.lossRate = 0;
      b.linked.remove(a.id);
      a.send(new NamesInput.Received(b.id, new NamesMessage.Want(0)));
      cluster.runFor(50);
      assertThat(b.table.claims(NAME)).containsExactlyInAnyOrder(older, newer);
    }

    void letContestsPass() {
      b.linked.add(a.id);
    }

    /** From now on, a replies to b, but does not send it any changes. */
    void stopChanges() {
      a.send(new NamesInput.LinkDown(b.id));
    }

    long millisUntilLoss(SimNameNode node) {
      return cluster.runUntil("a loser on " + node.name(), () -> !node.losers.isEmpty());
    }
  }

  @Test
  void a_lost_contest_is_repeated_twice_a_second() {
    var it = new Conflict(Resolver.KEEP_OLDER);
    int before = it.cluster.messages;
    it.cluster.runFor(3_000);
    assertThat(it.cluster.messages - before).as("contests and digests").isLessThan(20);
    assertThat(it.b.losers).isEmpty();

    it.letContestsPass();

    assertThat(it.millisUntilLoss(it.b)).isLessThan(700);
    assertThat(it.b.losers).containsExactly(it.newer.owner());
    assertThat(it.a.losers).isEmpty();
  }

  @Test
  void a_contest_is_repeated_at_once_on_a_new_link() {
    var it = new Conflict(Resolver.KEEP_OLDER);

    it.letContestsPass();
    it.a.setLink(it.b.id, true);

    assertThat(it.millisUntilLoss(it.b)).isLessThan(50);
  }

  @Test
  void the_winner_has_a_higher_epoch_than_the_loser_before_the_loser_is_notified() {
    var it = new Conflict(Resolver.KEEP_OLDER);
    assertThat(it.newer.epoch()).isGreaterThan(it.older.epoch());

    it.letContestsPass();
    it.millisUntilLoss(it.b);

    assertThat(it.a.lookup(NAME).owner()).isEqualTo(it.older.owner());
    assertThat(it.a.lookup(NAME).epoch()).isGreaterThan(it.newer.epoch());
  }

  @Test
  void a_claim_does_not_lose_to_an_owner_that_has_exited() {
    var it = new Conflict(Resolver.KEEP_OLDER);
    it.stopChanges();
    it.a.kill(it.older.owner());

    it.letContestsPass();
    it.cluster.runFor(700);

    assertThat(it.b.losers).isEmpty();
    assertThat(it.b.lookup(NAME)).isEqualTo(it.newer);
  }

  @Test
  void if_the_resolver_rejects_both_claims_one_contest_and_its_verdict_end_both() {
    var it = new Conflict(Resolver.KEEP_NONE);
    it.stopChanges();

    it.letContestsPass();
    it.cluster.runUntil("a loser", () -> it.a.losers.size() + it.b.losers.size() > 0);
    it.b.linked.remove(it.a.id);
    it.cluster.runFor(50);

    assertThat(it.a.losers).containsExactly(it.older.owner());
    assertThat(it.b.losers).containsExactly(it.newer.owner());
  }

  @Test
  void a_rejected_claim_does_not_survive_because_its_rival_has_lost_first() {
    var it = new Conflict(Resolver.KEEP_NONE);
    it.stopChanges();
    it.a.linked.remove(it.b.id);
    it.letContestsPass();
    it.millisUntilLoss(it.a);
    it.cluster.runFor(50);
    assertThat(it.b.losers).isEmpty();

    it.a.linked.add(it.b.id);

    assertThat(it.millisUntilLoss(it.b)).isLessThan(700);
  }

  @Test
  void lookups_do_not_fall_back_to_the_loser_when_the_winner_exits() {
    var it = new Conflict(Resolver.KEEP_OLDER);
    it.letContestsPass();
    it.millisUntilLoss(it.b);
    it.cluster.runUntil("the news of the loss", () -> it.a.resolved.size() > 1);

    it.a.kill(it.older.owner());
    it.cluster.runFor(1);

    assertThat(it.a.published).isEmpty();
  }
}
