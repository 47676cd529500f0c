package io.roster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Durability;
import io.roster.worker.ModuleContext;
import io.roster.worker.ReplyCache;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs declared workers as an application would: with a module, a reply cache and a provided clock.
 */
class FleetDocsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

  static final class ShopModule implements RosterModule {
    static final WorkerType<Long, Visits.Message, String> VISITS =
        WorkerType.of("visits", Visits.class, String.class, (worker, door) -> new Visits());

    @Override
    public void install(ModuleContext context) {
      context.worker(VISITS);
    }
  }

  static final class Account implements GenServer<Account.State, Account.Message> {

    record State(long cents, ReplyCache<Long> replies) {

      State deposited(String requestId, long amount) {
        return new State(cents + amount, replies.with(requestId, cents + amount));
      }
    }

    sealed interface Message {}

    record Deposit(String requestId, long cents, ReplyTo<Long> replyTo) implements Message {}

    @Override
    public Init<State> init(ProcessContext self) {
      return Init.ok(new State(0, ReplyCache.ofSize(100)));
    }

    @Override
    public Next<State> handle(Message message, State state) {
      return switch (message) {
        case Deposit(String requestId, long cents, ReplyTo<Long> replyTo) -> {
          boolean isRepeated = state.replies().find(requestId).isPresent();
          State next = isRepeated ? state : state.deposited(requestId, cents);
          replyTo.reply(next.replies().find(requestId).orElseThrow());
          yield Next.proceed(next);
        }
      };
    }
  }

  /** Knows the time from an object that its module provides. */
  record Opening(Clock clock) implements GenServer<Instant, Opening.Since> {

    record Since(ReplyTo<Instant> replyTo) {}

    @Override
    public Init<Instant> init(ProcessContext self) {
      return Init.ok(clock.instant());
    }

    @Override
    public Next<Instant> handle(Since message, Instant since) {
      message.replyTo().reply(since);
      return Next.proceed(since);
    }
  }

  static final class BankModule implements RosterModule {
    @Override
    public String name() {
      return "bank";
    }

    @Override
    public void install(ModuleContext context) {
      var clock = CLOCK;
      context.worker(
          WorkerType.of("account", Account.class, String.class, (worker, owner) -> new Account()));
      context
          .provide(Clock.class, clock)
          .worker(
              WorkerType.of(
                      "opening",
                      Opening.class,
                      String.class,
                      (worker, shop) -> new Opening(worker.provided(Clock.class)))
                  .withDurability(new Durability.Interval(Duration.ofSeconds(1)))
                  .withMerge((ours, theirs) -> ours.isBefore(theirs) ? ours : theirs));
    }
  }

  private static RosterNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        RosterNode.builder(NodeOptions.loopback("a").withStore("memory"))
            .module(new ShopModule())
            .module(new BankModule())
            .start();
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void a_worker_is_started_and_called_by_its_name() {
    node.fleet().start("lobby", ShopModule.VISITS, "front door");
    ServerRef<Visits.Message> visits = node.names().ref("lobby");
    visits.cast(new Visits.Arrived("Ada"));
    assertThat(visits.call(Visits.HowMany::new, TIMEOUT).orElseThrow()).isEqualTo(1);
  }

  @Test
  void a_repeated_request_is_applied_once() {
    ServerRef<Account.Message> account = start("ada", "account");

    assertThat(deposit(account, "r1", 5)).isEqualTo(5);
    assertThat(deposit(account, "r2", 1)).isEqualTo(6);
    assertThat(deposit(account, "r1", 5)).isEqualTo(5);
    assertThat(deposit(account, "r3", 1)).isEqualTo(7);
  }

  private static long deposit(ServerRef<Account.Message> account, String requestId, long cents) {
    return account
        .call((ReplyTo<Long> to) -> new Account.Deposit(requestId, cents, to), TIMEOUT)
        .orElseThrow();
  }

  @Test
  void a_factory_uses_what_a_module_provides() {
    ServerRef<Opening.Since> opening = start("shop", "opening");

    assertThat(opening.call(Opening.Since::new, TIMEOUT).orElseThrow()).isEqualTo(Instant.EPOCH);
  }

  private static <M> ServerRef<M> start(String name, String type) {
    var worker = new ProcessName(name);
    node.fleet().start(worker, type, "").orElseThrow();
    return ServerRef.of(node.system(), new Via(node.names(), worker));
  }
}
