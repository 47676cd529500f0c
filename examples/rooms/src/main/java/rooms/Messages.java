package rooms;

import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;

/** What nodes and clients share. Post and Line are generated from rooms.proto. */
public final class Messages {

  private Messages() {}

  /** Asks a lobby for a room. The reply says whether the room runs. */
  public record Open(String room, ReplyTo<Boolean> reply) {
    public Open {
      // A name that Roster refuses would crash the lobby.
      if (!room.matches("[\\w-]{1,64}")) {
        throw new IllegalArgumentException(
            "expected a room of 1 to 64 characters from A-Z, a-z, 0-9, _ and -, got: " + room);
      }
    }
  }

  public record Say(Post post, ReplyTo<Line> reply) {}

  static void install(ModuleContext context) {
    context.message("line", Line.class).message("say", Say.class).message("open", Open.class);
  }

  /** The global name of a room, and its topic. */
  static String nameOf(String room) {
    return "rooms/" + room;
  }
}
