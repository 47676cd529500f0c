package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.Basket.Add;
import io.roster.junit.Basket.EmptyAfter;
import io.roster.junit.Basket.Read;
import io.roster.node.config.NodeOptions;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** What {@code docs/applications/testing.md} says about workers. */
class TestingGuideTest {

  static final class ShopModule implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.worker(Basket.TYPE);
    }
  }

  @Nested
  @RosterCluster(nodes = 3, modules = ShopModule.class)
  class BasketTest {

    @Test
    void a_basket_survives_the_crash_of_its_node(TestCluster cluster) {
      var basket = cluster.worker(Basket.TYPE, "ada");
      int count = basket.call(reply -> new Add("book", reply));

      cluster.kill(cluster.nodeOf(Basket.TYPE, "ada"));

      assertThat(basket.call(Read::new).items()).hasSize(count).contains("book");
    }
  }

  @RosterCluster(modules = ShopModule.class)
  @Test
  void both_sides_of_a_split_continue_and_their_baskets_are_merged(TestCluster cluster) {
    var onA = cluster.node("a").worker(Basket.TYPE, "ada");
    var onC = cluster.node("c").worker(Basket.TYPE, "ada");
    onA.<Integer>call(reply -> new Add("book", reply));

    cluster.split("c");
    onA.<Integer>call(reply -> new Add("pen", reply));
    onC.<Integer>call(reply -> new Add("ink", reply));
    assertThat(onC.call(Read::new).items()).containsOnly("book", "ink");

    cluster.heal();
    assertThat(onC.call(Read::new).items()).containsOnly("book", "pen", "ink");
  }

  @Test
  @RosterCluster(store = RosterCluster.DATABASE, modules = ShopModule.class)
  void a_basket_survives_the_crash_of_all_nodes(TestCluster cluster) {
    var basket = cluster.worker(Basket.TYPE, "ada");
    basket.<Integer>call(reply -> new Add("book", reply));

    cluster.restartAll();

    assertThat(basket.call(Read::new).items()).containsOnly("book");
  }

  @RosterCluster(modules = ShopModule.class)
  @Test
  void a_basket_is_emptied_after_a_minute(TestCluster cluster) {
    var basket = cluster.worker(Basket.TYPE, "ada");
    basket.<Integer>call(reply -> new Add("book", reply));
    basket.cast(new EmptyAfter(60));

    cluster.advance(Duration.ofSeconds(59));
    assertThat(basket.call(Read::new).items()).isNotEmpty();

    cluster.advance(Duration.ofSeconds(1));
    assertThat(basket.call(Read::new).items()).isEmpty();
  }

  @Test
  void baskets_run_only_on_nodes_with_their_role() {
    var type = Basket.TYPE.withRole("shop");
    var nodes =
        List.of(NodeOptions.loopback("web"), NodeOptions.loopback("db").withRoles(List.of("shop")));

    try (var cluster = TestCluster.start(nodes, type)) {
      cluster.worker(type, "ada").call(Read::new);
      assertThat(cluster.nodeOf(type, "ada")).isEqualTo("db");
    }
  }
}
