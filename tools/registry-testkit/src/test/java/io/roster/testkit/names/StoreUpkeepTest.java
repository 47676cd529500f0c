package io.roster.testkit.names;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.StoredName;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the name store comes to agree with the owners again, after it has lost or kept too much. */
class StoreUpkeepTest {
  private static final ProcessName NAME = new ProcessName("n");
  private static final ProcessName LOCK = new ProcessName(Claim.LOCK_PREFIX + "l");
  private static final long ROUTINE_MILLIS = 61_000;

  private final NamesSim cluster = new NamesSim(1, Resolver.KEEP_OLDER, "a", "b", "c");
  private final SimNameNode a = cluster.on("a");
  private final SimNameNode b = cluster.on("b");

  StoreUpkeepTest() {
    cluster.runFor(1_000);
  }

  private Claim own(SimNameNode node, ProcessName name) {
    node.register(name, node.spawn());
    cluster.runFor(100);
    return node.lookup(name);
  }

  /** Stores a claim that its node does not have. */
  private Claim orphan(NodeId node, ProcessName name, long epoch) {
    var id = new RegistrationId(node, 1_000_000);
    var claim = Claim.first(name, 1, new Pid(node, 1_000_000), id, Map.of()).withEpoch(epoch);
    records().put(name, new StoredName.Held(claim));
    return claim;
  }

  private Map<ProcessName, StoredName> records() {
    return cluster.store.records("a");
  }

  private List<Claim> stored() {
    return cluster.store.scan("a").stream().map(StoredName.Held::claim).toList();
  }

  private void reportLoss(SimNameNode node, ProcessName name) {
    node.send(new NamesInput.StoreRepaired(name::equals));
  }

  private Registration outcome(SimNameNode node, long request) {
    cluster.runUntil("an outcome", () -> node.replies.containsKey(request));
    return requireNonNull(node.replies.get(request));
  }

  @Test
  void reported_losses_are_repaired_at_once_and_others_within_a_minute() {
    List<Claim> claims = Stream.of("x", "y", "z").map(it -> own(a, new ProcessName(it))).toList();
    records().clear();

    reportLoss(a, claims.get(0).name());
    reportLoss(a, claims.get(1).name());

    cluster.runFor(1_100);
    assertThat(stored()).containsExactlyInAnyOrder(claims.get(0), claims.get(1));
    cluster.runFor(ROUTINE_MILLIS);
    assertThat(stored()).containsExactlyInAnyOrderElementsOf(claims);
  }

  @Test
  void a_repair_and_a_release_outlast_an_outage_of_the_store() {
    Claim lost = own(a, NAME);
    Claim ended = own(a, LOCK);
    records().remove(NAME);
    cluster.store.unavailableRate = 1;
    reportLoss(a, NAME);
    a.kill(ended.owner());
    cluster.runFor(10_000);

    cluster.store.unavailableRate = 0;
    cluster.runFor(1_000);

    assertThat(stored()).containsExactly(lost);
  }

  @Test
  void a_scan_removes_only_the_records_that_certainly_have_no_owner() {
    Claim valid = own(a, NAME);
    cluster.crash("c");
    cluster.runFor(4_000);
    var _ = orphan(a.id, new ProcessName("of a member"), 1);
    var _ = orphan(cluster.on("c").id, new ProcessName("of a dead node"), 1);
    Claim unknown = orphan(new NodeId(new NodeName("z"), 1), new ProcessName("of a stranger"), 1);

    cluster.runFor(ROUTINE_MILLIS);

    assertThat(stored()).containsExactlyInAnyOrder(valid, unknown);
  }

  @Test
  void the_survivors_release_all_records_of_a_dead_node() {
    IntStream.range(0, 10).forEach(i -> own(b, new ProcessName("n" + i)));
    Claim other = own(a, NAME);

    cluster.crash("b");
    cluster.runFor(3_000);

    assertThat(stored()).containsExactly(other);
  }

  @ParameterizedTest(name = "of {0}")
  @ValueSource(strings = {"a", "b", "c"})
  void an_owner_overwrites_a_stale_record_with_a_higher_epoch(String node) {
    Claim claim = own(a, NAME);
    cluster.crash("c");
    cluster.runFor(4_000);
    Claim stale = orphan(cluster.on(node).id, NAME, claim.epoch() + 5);

    reportLoss(a, NAME);
    cluster.runFor(1_500);

    assertThat(stored()).containsExactly(a.lookup(NAME)).containsExactly(b.lookup(NAME));
    assertThat(a.lookup(NAME).id()).isEqualTo(claim.id());
    assertThat(a.lookup(NAME).epoch()).isGreaterThan(stale.epoch());
    assertThat(a.losers).isEmpty();
  }

  @Test
  void a_holder_loses_its_lock_if_the_store_has_seen_a_later_holder() {
    Claim claim = own(a, LOCK);
    records().put(LOCK, new StoredName.Freed(LOCK, claim.epoch() + 2, new RegistrationId(b.id, 9)));

    reportLoss(a, LOCK);
    cluster.runFor(1_100);

    assertThat(a.losers).containsExactly(claim.owner());
    assertThat(stored()).isEmpty();
    assertThat(own(b, LOCK).epoch()).isGreaterThan(claim.epoch() + 2);
  }

  @Test
  void a_repair_changes_neither_the_holder_nor_the_token_of_a_lock() {
    Claim claim = own(a, LOCK);
    records().clear();

    reportLoss(a, LOCK);
    cluster.runFor(1_100);

    assertThat(stored()).containsExactly(claim).containsExactly(a.lookup(LOCK));
  }

  @Test
  void an_owner_restores_a_record_that_another_node_has_released() {
    Claim claim = own(a, NAME);
    records().put(NAME, new StoredName.Freed(NAME, claim.epoch() + 1, claim.id()));

    reportLoss(a, NAME);
    cluster.runFor(1_100);

    assertThat(stored()).containsExactly(b.lookup(NAME));
    assertThat(b.lookup(NAME).owner()).isEqualTo(claim.owner());
  }

  @Test
  void a_registration_that_the_store_never_took_is_refused_at_its_deadline() {
    cluster.store.unavailableRate = 1;
    long request = a.register(NAME, a.spawn());

    cluster.runFor(4_900);
    assertThat(a.replies).isEmpty();

    assertThat(outcome(a, request)).isInstanceOf(Registration.Refused.class);
  }

  @ParameterizedTest(name = "noticed after {0} ms")
  @ValueSource(ints = {1, 7_000})
  void a_registration_whose_replies_are_lost_ends_as_unknown_and_is_undone(int millis) {
    cluster.store.lostReplyRate = 1;
    cluster.store.lostReplyMillis = millis;

    assertThat(outcome(a, a.register(NAME, a.spawn()))).isInstanceOf(Registration.Unknown.class);

    cluster.runFor(3_000);
    assertThat(stored()).isEmpty();
    assertThat(a.published).isEmpty();
  }

  @Test
  void a_replacement_whose_process_exits_leaves_the_name_to_its_owner() {
    Claim claim = own(a, NAME);
    Pid rival = b.spawn();
    long request = b.register(NAME, rival, new Mode.Replace());

    b.kill(rival);
    cluster.runFor(100);

    assertThat(outcome(b, request)).isEqualTo(new Registration.NotAlive(NAME, rival));
    assertThat(stored()).map(Claim::owner).containsExactly(claim.owner());
    assertThat(b.lookup(NAME).owner()).isEqualTo(claim.owner());
  }

  @Test
  void a_grant_whose_reply_is_late_is_not_given_to_another_process() {
    cluster.store.lostReplyRate = 1;
    cluster.store.lostReplyMillis = 2_000;
    Pid first = a.spawn();
    long request = a.register(NAME, first);
    cluster.runFor(100);
    cluster.store.lostReplyRate = 0;

    assertThat(outcome(b, b.register(NAME, b.spawn())))
        .isEqualTo(new Registration.AlreadyRegistered(NAME, first));
    assertThat(outcome(a, request)).isEqualTo(new Registration.Registered(NAME, first));
  }

  @Test
  void the_record_of_a_node_that_gossip_has_not_reported_is_respected_for_two_seconds() {
    Claim stranger = orphan(new NodeId(new NodeName("z"), 1), NAME, 5);
    long request = a.register(NAME, a.spawn());

    cluster.runFor(1_900);
    assertThat(a.replies).isEmpty();

    assertThat(outcome(a, request)).isInstanceOf(Registration.Registered.class);
    assertThat(a.lookup(NAME).epoch()).isGreaterThan(stranger.epoch());
  }

  @ParameterizedTest(name = "of {0}")
  @ValueSource(strings = {"a", "b"})
  void a_stale_record_does_not_delay_a_registration(String node) {
    var _ = orphan(cluster.on(node).id, NAME, 5);

    assertThat(own(a, NAME).epoch()).isGreaterThan(5);
  }
}
