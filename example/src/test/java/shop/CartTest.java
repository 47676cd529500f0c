package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

// @start region=test
@RosterCluster(nodes = 3, modules = ShopModule.class)
class CartTest {

  @Test
  void a_cart_survives_the_crash_of_its_node(TestCluster cluster) {
    var cart = cluster.worker(Cart.TYPE, "ada");
    int books = cart.call(reply -> new Cart.Add("book", 2, reply));

    cluster.kill(cluster.nodeOf(Cart.TYPE, "ada"));

    assertEquals(Map.of("book", books), cart.call(Cart.Items::new));
  }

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
// @end
