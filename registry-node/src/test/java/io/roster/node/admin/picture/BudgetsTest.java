package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class BudgetsTest {
  @AutoClose
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build();

  private final ByteBudget budget = ByteBudget.of(system);
  private final Budgets budgets = new Budgets(budget);

  @Test
  void a_refusal_shows_at_once_and_for_a_minute() {
    budget.onRefused();
    assertThat(budgets.own().refused()).isOne();

    IntStream.range(0, 30).forEach(_ -> assertThat(budgets.sample().refused()).isOne());
    assertThat(budgets.sample().refused()).isZero();
  }

  @Test
  void a_silent_node_is_forgotten() {
    budgets.add("b", budgets.own(), 0);

    assertThat(budgets.byNode(4_000)).containsOnlyKeys("b");
    assertThat(budgets.byNode(11_000)).isEmpty();
  }
}
