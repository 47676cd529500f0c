package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private static final WorkerType<Integer, Add, String> ON_MOVE =
      WorkerType.perId("lazy", Sum.class, _ -> new Sum()).withDurability(new Durability.OnMove());

  private static final RosterModule BOTH =
      context -> context.message("add", Add.class).worker(SUM).worker(ON_MOVE);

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

  @Test
  void a_state_that_a_crash_has_lost_at_once_is_refused_until_the_loss_is_accepted(
      @TempDir Path folder) throws Exception {
    assertLossIsRefused(inMemory(folder));
  }

  @Test
  @Tag("slow")
  void a_voter_refuses_it_too(@TempDir Path folder) throws Exception {
    assertLossIsRefused(inMemory(folder).withQuorum("a"));
  }

  private static void assertLossIsRefused(NodeOptions options) throws Exception {
    try (var node = RosterNode.start(options, BOTH)) {
      assertThat(add(node, SUM, 100).orElseThrow()).isEqualTo(100);
      node.crash();
    }

    try (var node = RosterNode.start(options, BOTH)) {
      for (var type : List.of(SUM, ON_MOVE)) {
        assertThat(add(node, type, 0)).asString().contains("ServerDown", "cannot be reached");
      }

      assertThatIllegalStateException()
          .isThrownBy(() -> node.ids(SUM, "", "", 10))
          .withMessageContaining("accept-loss");

      node.fleet().acceptLoss();

      assertThat(add(node, SUM, 1).orElseThrow()).isOne();
    }
  }

  private static NodeOptions inMemory(Path folder) {
    return NodeOptions.loopback("a").withStore("memory").withDataDirectory(folder);
  }

  private static CallResult<Integer> add(
      RosterNode node, WorkerType<Integer, Add, String> type, int amount) {
    return node.worker(type, "ada").call(reply -> new Add(amount, reply), Duration.ofSeconds(30));
  }
}
