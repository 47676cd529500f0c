package io.roster.node.admin.picture;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Field;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.wire.IdentityWire;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.Map;
import java.util.Optional;

/**
 * What the admin parts of two nodes send each other. Encoded like a user's message.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public sealed interface AdminFrame {

  /** The codec of all frames. */
  TypeCodec CODEC = MessageTypes.standard().codecOf(AdminFrame.class);

  /**
   * What one node did in one slot of the history. Nodes of version 9 also send a field 3.
   *
   * @param slot the sender's epoch time, divided by the length of a slot
   * @param moves workers that arrived
   */
  record Load(
      @Field(1) long slot,
      @Field(2) long messages,
      @Field(4) long moves,
      @Field(5) long restarts,
      @Field(6) long mailbox,
      @Field(7) long mailboxMax)
      implements AdminFrame {

    boolean isEmpty() {
      return messages + moves + restarts + mailbox == 0;
    }
  }

  /**
   * What one node measured in one slot of the history.
   *
   * @param types without those that did nothing
   * @param downChildren the warning about supervised children that stay down
   * @param zombies the warning about code that has outlived its right
   */
  record Usage(
      long slot,
      Resources resources,
      Distribution storeWrites,
      Distribution storeReads,
      Map<String, TypeUsage> types,
      BudgetStatus budget,
      Optional<String> downChildren,
      Optional<String> zombies)
      implements AdminFrame {

    TypeUsage allTypes() {
      return types.values().stream().reduce(TypeUsage.NONE, TypeUsage::plus);
    }
  }

  /**
   * The JVM of a node. The components are JSON keys.
   *
   * @param heapBytes includes garbage
   * @param cpuPercent of all its {@code cores}
   */
  record Resources(long heapBytes, long heapBytesMax, int cpuPercent, int cores) {}

  /**
   * The commit of Roster that the sender was built from, and the version of its application.
   *
   * @param appVersion empty if it is unknown. Nodes of release 7 send none, and skip it
   */
  record BuiltFrom(String commit, Optional<String> appVersion) implements AdminFrame {}

  /** A request for a route of the receiver's admin port, such as {@code POST /drain}. */
  record Ask(long id, String route, Map<String, String> segments) implements AdminFrame {}

  /** The response to an {@link Ask}. */
  record Reply(long id, int status, String json) implements AdminFrame {}

  static AdminFrame decode(ByteString bytes) throws CodecException {
    return (AdminFrame) CODEC.decode(bytes, IdentityWire.NO_REPLIES);
  }
}
