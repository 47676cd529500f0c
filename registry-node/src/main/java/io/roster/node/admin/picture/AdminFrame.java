package io.roster.node.admin.picture;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.wire.IdentityWire;
import java.util.List;
import java.util.Map;

/**
 * What the admin parts of two nodes send each other. Encoded like a user's message.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public sealed interface AdminFrame {

  /** The codec of all frames. */
  TypeCodec CODEC = MessageTypes.standard().codecOf(AdminFrame.class);

  /**
   * What one node did in one slot of the history.
   *
   * @param slot the sender's epoch time, divided by the length of a slot
   * @param calls the number of calls in each bucket of the histogram, then those above all buckets
   * @param moves workers that arrived
   */
  record Load(
      long slot,
      long messages,
      List<Long> calls,
      long moves,
      long restarts,
      long mailbox,
      long mailboxMax)
      implements AdminFrame {

    boolean isEmpty() {
      return messages + moves + restarts + mailbox == 0 && calls.stream().allMatch(n -> n == 0);
    }
  }

  /** A request for a route of the receiver's admin port, such as {@code POST /drain}. */
  record Ask(long id, String route, Map<String, String> segments) implements AdminFrame {}

  /** The response to an {@link Ask}. */
  record Reply(long id, int status, String json) implements AdminFrame {}

  static AdminFrame decode(ByteString bytes) throws CodecException {
    return (AdminFrame) CODEC.decode(bytes, IdentityWire.NO_REPLIES);
  }
}
