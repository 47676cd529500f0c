package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.roster.core.server.CallException;
import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

// @start region=test
@RosterCluster(nodes = 3, modules = ShopModule.class, store = RosterCluster.DATABASE)
class CartTest {

  @Test
  void a_cart_survives_the_crash_of_its_node(TestCluster cluster) {
    var cart = cluster.worker(Cart.TYPE, "ada");
    int books = cart.call(reply -> new Cart.Add("book", 2, reply));

    cluster.kill(cluster.nodeOf(Cart.TYPE, "ada"));

    assertEquals(Map.of("book", books), cart.call(Cart.Items::new));
  }

  @Test
  void a_cart_survives_the_crash_of_all_nodes(TestCluster cluster) {
    var cart = cluster.worker(Cart.TYPE, "ada");
    int books = cart.call(reply -> new Cart.Add("book", 2, reply));

    cluster.restartAll();

    assertEquals(Map.of("book", books), cart.call(Cart.Items::new));
  }

  @Test
  void the_smaller_side_of_a_split_changes_nothing(TestCluster cluster) {
    cluster.split("c");
    var working = cluster.node("a").worker(Cart.TYPE, "ada");
    var cutOff = cluster.node("c").worker(Cart.TYPE, "ada");

    int books = working.call(reply -> new Cart.Add("book", 1, reply));
    var refusal =
        assertThrows(
            CallException.class, () -> cutOff.<Integer>call(r -> new Cart.Add("pen", 1, r)));
    cluster.heal();

    assertTrue(refusal.failure().certainlyNotRun());
    assertEquals(Map.of("book", books), cutOff.call(Cart.Items::new));
  }
}
// @end
