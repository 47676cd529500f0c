package io.roster.demo.load;

import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.demo.chat.ChatRoom;
import io.roster.net.client.RosterClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Function;

/** Calls a room once, without a retry. Thread-safe. */
public interface Rooms {

  <R> CallResult<R> call(String room, Function<ReplyTo<R>, ChatRoom.Message> request);

  static Rooms of(RosterClient client) {
    return new Rooms() {
      @Override
      public <R> CallResult<R> call(String room, Function<ReplyTo<R>, ChatRoom.Message> request) {
        return client.worker(ChatRoom.TYPE, id(room)).call(request, Duration.ofSeconds(3));
      }
    };
  }

  /** A worker's name includes its type, so the longest names of rooms do not fit. */
  static String id(String room) {
    var name = (ChatRoom.TYPE.alias() + "/" + room).getBytes(StandardCharsets.UTF_8);
    return name.length <= ProcessName.BYTES_MAX
        ? room
        : Hashing.sha256().hashBytes(name).toString();
  }
}
