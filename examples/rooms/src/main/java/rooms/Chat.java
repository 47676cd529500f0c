package rooms;

import io.roster.net.client.RosterClient;

/** Says a text in a room. Without a text, prints what others say until Ctrl-C. */
public class Chat {

  /** The link ports of one or more nodes, separated by commas. */
  static final String ADDRESSES = System.getenv().getOrDefault("ROSTER_CONNECT", "127.0.0.1:7101");

  void main(String[] args) throws InterruptedException {
    if (args.length < 1 || args.length > 2) {
      System.err.println("usage: java -jar rooms.jar ROOM [TEXT]");
      System.exit(2);
    }
    try (var client = RosterClient.connect(ADDRESSES, Messages::install)) {
      var room = new RoomClient(client, args[0]);
      if (args.length == 2) {
        IO.println("said " + describe(room.open().say(args[1])));
      } else {
        room.listen(line -> IO.println("heard " + describe(line)));
        IO.println("listening to " + args[0]);
        Thread.currentThread().join();
      }
    } catch (RuntimeException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  static String describe(Line line) {
    return "#" + line.getNumber() + " on " + line.getNode() + ": " + line.getText();
  }
}
