package rooms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.roster.core.signal.ExitReason;
import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@RosterCluster(nodes = 3, quorum = true, modules = RoomsModule.class)
class RoomsTest {

  @Test
  void clients_of_all_nodes_share_a_room(TestCluster cluster) throws Exception {
    var heard = new CompletableFuture<Line>();
    new RoomClient(cluster.client("a"), "java").open().listen(heard::complete);

    Line said = new RoomClient(cluster.client("b"), "java").open().say("hello");

    assertEquals("#1 on a: hello", Chat.describe(said));
    assertEquals(said, heard.get(1, TimeUnit.MINUTES));
  }

  @Test
  void the_supervisor_restarts_a_room_without_its_state(TestCluster cluster) {
    var room = new RoomClient(cluster.client("a"), "java").open();
    room.say("one");
    assertEquals(2, room.say("two").getNumber());

    var a = cluster.node("a");
    a.system().exit(a.names().whereis("rooms/java").orElseThrow(), new ExitReason.Crashed("a bug"));
    cluster.settle();

    assertEquals(1, room.say("three").getNumber());
  }

  @Test
  void a_client_moves_and_opens_its_room_again(TestCluster cluster) {
    var room = new RoomClient(cluster.client("a"), "java").open();

    cluster.kill("a");

    assertEquals("b", room.open().say("hello").getNode());
  }

  @Test
  void a_room_that_is_cut_off_ends_and_returns_after_the_heal(TestCluster cluster) {
    var room = new RoomClient(cluster.client("a"), "java").open();

    cluster.split("a");
    assertTrue(cluster.node("a").names().whereis("rooms/java").isEmpty());

    cluster.heal();
    cluster.advance(Duration.ofSeconds(1)); // a child that stands by may have to try again
    assertEquals("a", room.say("hello").getNode());
  }

  @Test
  void an_invalid_room_is_refused(TestCluster cluster) {
    var room = new RoomClient(cluster.client(), "x".repeat(65));

    assertThrows(IllegalArgumentException.class, room::open);
  }
}
