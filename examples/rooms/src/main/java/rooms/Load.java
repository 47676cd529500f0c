package rooms;

import io.roster.net.client.RosterClient;

/** The load of the drill: opens a room on each node, and talks there until it is stopped. */
public class Load {

  void main() {
    String[] addresses = Chat.ADDRESSES.split(",");
    for (int i = 0; i < addresses.length; i++) {
      var room = new RoomClient(RosterClient.connect(addresses[i], Messages::install), "r" + i);
      Thread.ofPlatform().start(() -> talk(room));
    }
  }

  static void talk(RoomClient room) {
    while (true) {
      try {
        Thread.sleep(200);
        IO.println(room.room() + " " + Chat.describe(room.open().say("hello")));
      } catch (RuntimeException e) {
        IO.println(room.room() + " " + e.getMessage()); // expected during a fault
      } catch (InterruptedException e) {
        return;
      }
    }
  }
}
