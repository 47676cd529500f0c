package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.NameFeed;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.Locks;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.engine.LeasedNames;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An owner can read its own fencing token, and learns when that changes. */
class OwnTokenTest {
  private static final String NAME = "invoices";

  private final BlockingQueue<OptionalLong> told = new LinkedBlockingQueue<>();

  @ModeTest
  void an_owner_gets_its_own_token_and_none_after_a_takeover(Mode mode) throws Exception {
    try (var cluster = mode.start(3)) {
      GlobalNames names = cluster.node("a").names();
      Pid first = register(cluster.node("a"));
      long token = names.claim(NAME).orElseThrow().epoch();
      var _ = names.watchToken(NAME, first, told::add);
      assertThat(names.token(NAME, first)).hasValue(token);
      assertThat(next()).hasValue(token);
      Pid second = spawn(cluster.node("b"));

      names.updateMetadata(NAME, first, Map.of("no", "new token"));
      assertThat(names.reRegister(NAME, second)).isInstanceOf(Registration.Registered.class);

      assertThat(names.token(NAME, first)).isEmpty();
      assertThat(next()).isEmpty();
      assertThat(cluster.node("b").names().token(NAME, second).orElseThrow()).isGreaterThan(token);
    }
  }

  /** The reservation of a lease ends later than its claim. Here it never does. */
  @ModeTest(onlyWithoutVoters = Difference.LOST_NAME_OF_A_LEASE)
  void a_process_that_takes_the_name_of_a_lease_does_not_get_its_token(Mode mode) {
    try (var cluster = mode.start(1)) {
      RosterNode a = cluster.node("a");
      var _ = register(a);
      Claim leased = a.names().claim(NAME).orElseThrow();
      LeasedNames.of(a.system()).send(new NamesInput.Reserve(leased));
      Pid taker = spawn(a);

      assertThat(a.names().reRegister(NAME, taker)).isInstanceOf(Registration.Registered.class);

      assertThat(a.names().token(NAME, taker).orElseThrow()).isGreaterThan(leased.epoch());
    }
  }

  @ModeTest
  void a_watch_reports_the_registration_and_the_exit_of_its_owner(Mode mode) throws Exception {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      Pid owner = spawn(a);
      var _ = a.names().watchToken(NAME, owner, told::add);
      assertThat(next()).isEmpty();

      a.names().register(NAME, owner);
      assertThat(next()).hasValue(a.names().claim(NAME).orElseThrow().epoch());
      a.system().exit(owner, ExitReason.killed());

      assertThat(next()).isEmpty();
    }
  }

  @ModeTest(onlyWithoutVoters = Difference.GRANTS_IN_A_SPLIT)
  void the_winner_of_a_heal_learns_a_token_above_that_of_the_loser(Mode mode) throws Exception {
    try (var cluster = mode.start(3)) {
      RosterNode a = cluster.node("a");
      Pid winner = register(a);
      var events = new ConcurrentLinkedQueue<NameEvent>();
      NameEvent.Subscription subscription = a.names().watch(NAME, events::add);
      var _ = a.names().watchToken(NAME, winner, told::add);
      long first = next().orElseThrow();
      long rival = registerRival(cluster);
      assertThat(rival).isGreaterThan(first);

      cluster.heal();

      assertThat(next().orElseThrow()).isGreaterThan(rival);
      subscription.close();
      assertThat(events).as("the events of an ordinary watch").isEmpty();
    }
  }

  @ModeTest(onlyWithoutVoters = Difference.GRANTS_IN_A_SPLIT)
  void the_token_of_a_lock_stays_although_its_node_has_counted_as_dead() {
    try (var cluster = Mode.startWithLocksOnEverySide(3)) {
      RosterNode a = cluster.node("a");
      HeldLock lock = a.locks().tryLock(NAME).orElseThrow();
      cluster.settle();
      cluster.split("a");

      cluster.heal();
      cluster.advance(Duration.ofMinutes(2));

      assertThat(a.names().lockClaims().getFirst().epoch()).isGreaterThan(lock.token());
      assertThat(lock.isHeld()).isTrue();
      for (RosterNode node : cluster.nodes()) {
        assertThat(node.locks().list()).map(Locks.Info::token).containsExactly(lock.token());
      }
    }
  }

  @ModeTest(onlyWithoutVoters = Difference.GRANTS_IN_A_SPLIT)
  void a_lease_that_wins_a_name_is_told_by_its_watch_and_gets_a_higher_token(Mode mode)
      throws Exception {
    try (var cluster = mode.start(3)) {
      var registry = RegistryService.of(cluster.node("a").system());
      cluster.split("c");
      var opened = (RegistryReply.Opened) registry.open(Duration.ofMinutes(10).toMillis()).join();
      var acquire = new RegistryRequest.Acquire(opened.lease(), NAME, false, Map.of(), 0, 0);
      var first = (RegistryReply.Granted) registry.submit(acquire).join();
      NameFeed watch = registry.directory().watch(NAME, NameDirectory.ALL);
      var snapshot = (RegistryReply.Changes) watch.next(TIMEOUT);
      long rival = registerLater(cluster.node("c"), first.token());

      cluster.heal();

      var changes = (RegistryReply.Changes) watch.next(TIMEOUT);
      assertThat(changes.registered()).hasSize(1).isEqualTo(snapshot.registered());
      var again = (RegistryReply.Granted) registry.submit(acquire).join();
      assertThat(again.token()).isGreaterThan(rival);
    }
  }

  @Test
  void the_token_stays_when_the_name_moves_into_the_log() throws Exception {
    Stream<NodeOptions> voters =
        Stream.of("a", "b", "c").map(it -> Mode.options(it).withQuorum("a", "b", "c"));
    try (var cluster =
        TestCluster.start(Stream.concat(voters, Stream.of(Mode.options("old"))).toList())) {
      RosterNode a = cluster.node("a");
      Pid owner = register(a);
      var _ = a.names().watchToken(NAME, owner, told::add);
      OptionalLong token = next();

      cluster.leave("old");
      assertThat(RegistryService.of(a.system()).directory().currentName(NAME)).isPresent();

      assertThat(a.names().token(NAME, owner)).isPresent().isEqualTo(token);
      assertThat(told).isEmpty();
      a.names().unregister(NAME, owner);
      assertThat(next()).isEmpty();
    }
  }

  @Test
  void the_example_of_the_manual_writes_only_while_it_has_the_name() {
    try (var cluster = TestCluster.start(1)) {
      RosterNode node = cluster.node();
      var written = new ConcurrentLinkedQueue<Long>();
      Pid owner = node.system().spawn(self -> invoice(self, node.names(), written::add));
      node.names().register(NAME, owner);
      long token = node.names().claim(NAME).orElseThrow().epoch();

      var _ = node.system().send(owner, "invoice");
      await().atMost(TIMEOUT).until(() -> !written.isEmpty());
      node.names().reRegister(NAME, spawn(node));
      var _ = node.system().send(owner, "invoice");

      await().atMost(TIMEOUT).until(() -> !node.system().isAlive(owner));
      assertThat(written).containsExactly(token);
    }
  }

  private static void invoice(ProcessContext self, GlobalNames names, LongConsumer write) {
    while (true) {
      var _ = self.receive(String.class);
      // @start region=token
      OptionalLong token = names.token("invoices", self.pid());
      if (token.isEmpty()) {
        return; // this process has lost the name
      }
      write.accept(token.getAsLong());
      // @end
    }
  }

  private static long registerRival(TestCluster cluster) {
    long token = cluster.node("a").names().claim(NAME).orElseThrow().epoch();
    cluster.split("c");
    return registerLater(cluster.node("c"), token);
  }

  /** Tokens start from the wall clock, in microseconds. */
  private static long registerLater(RosterNode node, long token) {
    await().atMost(TIMEOUT).until(() -> System.currentTimeMillis() > token / 1_000 + 1);
    return node.names().token(NAME, register(node)).orElseThrow();
  }

  private static Pid register(RosterNode node) {
    Pid owner = spawn(node);
    assertThat(node.names().register(NAME, owner)).isInstanceOf(Registration.Registered.class);
    return owner;
  }

  private static Pid spawn(RosterNode node) {
    return node.system().spawn(self -> self.receive(Void.class));
  }

  private OptionalLong next() throws InterruptedException {
    OptionalLong token = told.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(token).as("a call of the listener").isNotNull();
    return token;
  }
}
