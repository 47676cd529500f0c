package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Durability;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import org.junit.jupiter.api.Test;

/** Nobody gets the memory store, or empty states, by accident. */
class ChosenStoreIT {

  record Add(int amount, ReplyTo<Integer> reply) {}

  record Sum() implements Worker<Integer, Add> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer sum) {
      add.reply().reply(sum + add.amount());
      return Next.proceed(sum + add.amount());
    }
  }

  private static final WorkerType<Integer, Add, String> SUM =
      WorkerType.perId("sum", Sum.class, _ -> new Sum());

  private static final WorkerType<Integer, Add, String> UNSTORED =
      WorkerType.of("unstored", Sum.class, String.class, (_, _) -> new Sum())
          .withDurability(new Durability.Never());

  @Test
  void a_type_with_a_state_needs_a_store_and_the_refusal_shows_the_choices() {
    assertThatThrownBy(() -> RosterNode.start(NodeOptions.loopback("a"), SUM).close())
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll(
            "worker type sum", "withStore(\"memory\")", "withStore(\"jdbc:sqlite:roster.db\")");
  }

  @Test
  void a_running_node_without_a_store_takes_only_types_that_store_nothing() throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a"), UNSTORED)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> node.fleet().register(SUM))
          .withMessageContaining("withStore(\"memory\")");

      assertThat(node.fleet().types()).containsExactly("unstored");
    }
  }
}
