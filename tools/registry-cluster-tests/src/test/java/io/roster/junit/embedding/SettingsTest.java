package io.roster.junit.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Secret;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The example of {@code docs/applications/settings.md}. */
class SettingsTest {

  record Add(int items, ReplyTo<Boolean> reply) {}

  record Cart(ShopSettings settings) implements Worker<Integer, Add> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer items) {
      boolean fits = items + add.items() <= settings.cartMax();
      add.reply().reply(fits);
      return Next.proceed(fits ? items + add.items() : items);
    }
  }

  // @start region=module
  record ShopSettings(int cartMax, Secret paymentKey, Optional<Duration> timeout) {}

  public static class ShopModule implements RosterModule {
    static final WorkerType<Integer, Add, String> CART =
        WorkerType.perId(
            "cart", Cart.class, worker -> new Cart(worker.provided(ShopSettings.class)));

    @Override
    public void install(ModuleContext context) {
      context.settings("shop", ShopSettings.class);
      context.worker(CART);
    }
  }

  // @end

  @Test
  @RosterCluster(
      modules = ShopModule.class,
      settings = {"shop.cart-max=3", "shop.payment-key=a=b"})
  void workers_get_the_settings_and_a_client_needs_none(TestCluster cluster) {
    assertLimitHolds(cluster);
  }

  @Test
  @RosterCluster(
      quorum = true,
      modules = ShopModule.class,
      settings = {"shop.cart-max=3", "shop.payment-key=a=b"})
  void the_same_holds_with_voters_and_after_a_restart(TestCluster cluster) {
    cluster.kill("b");
    cluster.addNode("b");

    assertLimitHolds(cluster);
  }

  private static void assertLimitHolds(TestCluster cluster) {
    var cart = cluster.client().worker(ShopModule.CART, "ada");

    assertThat(cart.<Boolean>call(reply -> new Add(3, reply))).isTrue();
    assertThat(cart.<Boolean>call(reply -> new Add(1, reply))).isFalse();
    assertThat(cluster.node("b").settings(ShopSettings.class).paymentKey().text()).isEqualTo("a=b");
  }

  @Test
  @RosterCluster(
      nodes = 1,
      modules = ShopModule.class,
      settings = {"shop.cart-max=3", "shop.payment-key=test"})
  void a_new_node_overrides_single_settings(TestCluster cluster) {
    var canary = cluster.addNode(NodeOptions.loopback("b").withSetting("shop.cart-max", "5"));

    assertThat(canary.settings(ShopSettings.class))
        .isEqualTo(new ShopSettings(5, new Secret("test"), Optional.empty()));
    assertThat(cluster.node("a").settings(ShopSettings.class).cartMax()).isEqualTo(3);
  }

  @Test
  void a_cluster_without_a_required_setting_does_not_start() {
    assertThatThrownBy(() -> TestCluster.start(1, new ShopModule()).close())
        .hasMessageContainingAll("shop.cart-max", "shop.payment-key");
  }
}
