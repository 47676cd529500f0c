package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The same cart on nodes without a database. */
@RosterCluster(nodes = 3, modules = ShopModule.class)
class CartInMemoryTest {

  @Test
  void a_cart_has_the_items_of_both_sides_after_a_split(TestCluster cluster) {
    cluster.split("c");
    cluster.node("a").worker(Cart.TYPE, "ada").<Integer>call(r -> new Cart.Add("book", 1, r));
    cluster.node("c").worker(Cart.TYPE, "ada").<Integer>call(r -> new Cart.Add("pen", 1, r));

    cluster.heal();

    var cart = cluster.worker(Cart.TYPE, "ada");
    assertEquals(Map.of("book", 1, "pen", 1), cart.call(Cart.Items::new));
  }
}
