package io.roster.node.admin.picture;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.wire.IdentityWire;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.Map;
import java.util.Optional;

/**
 * Shares its feature with {@link AdminFrame}, which is public and so cannot gain a variant. A node
 * that does not know it drops it.
 */
sealed interface UsageFrame {

  TypeCodec CODEC = MessageTypes.standard().codecOf(UsageFrame.class);

  /**
   * What one node measured in one slot of the history. It precedes the slot's {@code Load}.
   *
   * @param types without those that did nothing
   * @param budget empty from a node of an earlier version
   * @param downChildren the warning about supervised children that stay down
   * @param zombies the warning about code that has outlived its right
   */
  record Usage(
      long slot,
      Resources resources,
      Distribution storeWrites,
      Distribution storeReads,
      Map<String, TypeUsage> types,
      Optional<BudgetStatus> budget,
      Optional<String> downChildren,
      Optional<String> zombies)
      implements UsageFrame {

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

  /** The commit that the sender was built from. The first four releases send none. */
  record BuiltFrom(String commit) implements UsageFrame {}

  static UsageFrame decode(ByteString bytes) throws CodecException {
    return (UsageFrame) CODEC.decode(bytes, IdentityWire.NO_REPLIES);
  }
}
