package rooms;

import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.function.Consumer;
import rooms.Messages.Open;
import rooms.Messages.Say;

/** One room, for a program outside the cluster. Each method throws if it fails. */
record RoomClient(RosterClient client, String room) {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Opens the room unless it runs. Repeat this after a failure: the room may have ended. */
  RoomClient open() {
    client.awaitConnected(TIMEOUT);
    var node = client.node().orElseThrow(() -> new IllegalStateException("no node is reachable"));
    var lobby = client.<Open>ref("lobby", node.name().value());
    if (!lobby.<Boolean>call(reply -> new Open(room, reply), TIMEOUT).orElseThrow()) {
      throw new IllegalStateException(
          "cannot open " + room + ": node " + node.name() + " is cut off or full");
    }
    return this;
  }

  Line say(String text) {
    var post = Post.newBuilder().setText(text).build();
    var process = client.<Say>ref(Messages.nameOf(room));
    return process.<Line>call(reply -> new Say(post, reply), TIMEOUT).orElseThrow();
  }

  void listen(Consumer<Line> listener) {
    client.subscribe(Messages.nameOf(room), Line.class, listener);
  }
}
