package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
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
import java.time.Duration;

/** The example of "Hand the state to the winner" in {@code docs/registry/names.md}. */
class ConflictGuideTest {
  sealed interface Message {}

  record Add(long visits) implements Message {}

  record Total(ReplyTo<Long> replyTo) implements Message {}

  static final class Counter implements GenServer<Counter.State, Message> {
    // @start region=loser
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

    // @end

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
}
