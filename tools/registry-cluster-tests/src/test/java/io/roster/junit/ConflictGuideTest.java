package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Resolver;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The section "Conflicts" of {@code docs/registry/names.md}. */
class ConflictGuideTest {
  // @start region=loser
  sealed interface Message {}

  record Add(long visits) implements Message {}

  record Total(ReplyTo<Long> replyTo) implements Message {}

  record Counter() implements GenServer<Counter.State, Message> {
    record State(ProcessContext self, long visits) {}

    @Override
    public Init<State> init(ProcessContext self) {
      self.trapExits(true);
      return Init.ok(new State(self, 0));
    }

    @Override
    public Next<State> handleSignal(ServerSignal signal, State state) {
      return signal instanceof ServerSignal.Exit(_, ExitReason reason)
          ? Next.stop(reason, state)
          : Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, State state) {
      if (reason instanceof ExitReason.NameConflict(_, Pid winner)) {
        state.self().send(winner, new Add(state.visits()));
      }
    }

    @Override
    public Next<State> handle(Message message, State state) {
      return switch (message) {
        case Add(long visits) -> Next.proceed(new State(state.self(), state.visits() + visits));
        case Total(ReplyTo<Long> replyTo) -> {
          replyTo.reply(state.visits());
          yield Next.proceed(state);
        }
      };
    }
  }

  // @end

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void the_winner_gets_the_state_of_the_loser(Mode mode) {
    try (var cluster = mode.start(2, context -> context.message("visits", Message.class))) {
      cluster.split("a");
      for (RosterNode node : cluster.nodes()) {
        var _ =
            node.system()
                .start(DynamicSupervisor.create())
                .startChild(ChildSpec.of("visits", Counter::new).named(node.names().via("visits")));
        node.names().ref("visits").cast(new Add(21));
      }
      cluster.heal();

      ServerRef<Message> winner = cluster.node().names().ref("visits");
      var timeout = Duration.ofMinutes(1);
      await()
          .atMost(timeout)
          .untilAsserted(
              () -> assertThat(winner.<Long>call(Total::new, timeout).orElseThrow()).isEqualTo(42));
    }
  }

  @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
  void a_resolver_may_decide_by_name_and_metadata(Mode mode) {
    try (var cluster = mode.start(List.of(keepTheFullerRoom("a"), keepTheFullerRoom("b")))) {
      cluster.split("a");
      Pid older = own(cluster.node("a"), "orders", 2);
      var _ = own(cluster.node("a"), "room-7", 2);
      long now = System.currentTimeMillis();
      await().until(() -> System.currentTimeMillis() > now);
      var _ = own(cluster.node("b"), "orders", 5);
      Pid fuller = own(cluster.node("b"), "room-7", 5);

      cluster.heal();

      for (RosterNode node : cluster.nodes()) {
        assertThat(node.names().whereis("orders")).contains(older);
        assertThat(node.names().whereis("room-7")).contains(fuller);
      }
    }
  }

  /** The room with more users wins. For other names, the older owner wins. */
  private static NodeOptions keepTheFullerRoom(String node) {
    Resolver byUsers = Resolver.priority("users");
    Resolver resolver =
        claims ->
            claims.getFirst().name().value().startsWith("room-")
                ? byUsers.winner(claims)
                : Resolver.KEEP_OLDER.winner(claims);
    NodeOptions options = Mode.options(node);
    return options.withNames(options.names().withResolver(resolver));
  }

  private static Pid own(RosterNode node, String name, int users) {
    Pid owner = node.system().spawn(self -> self.receive(Void.class));
    var metadata = Map.of("users", Integer.toString(users));
    assertThat(node.names().register(new ProcessName(name), owner, metadata))
        .isInstanceOf(Registration.Registered.class);
    return owner;
  }
}
