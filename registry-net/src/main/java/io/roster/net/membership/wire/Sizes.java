package io.roster.net.membership.wire;

import static io.roster.net.membership.NodeMetadata.MEMORY_STORE_ROLE;

import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import java.net.InetSocketAddress;

/** Upper bounds of encoded sizes in bytes, to fill packets without encoding them. */
public final class Sizes {

  /** A packet without rumors and envelope. */
  public static final int PACKET = 190;

  private static final int ADDRESS = 28;
  private static final int IDENTITY = 13;
  private static final int FRAME = 8;
  private static final int PROTOCOLS = 8;
  private static final int FLAG = 2;

  private Sizes() {}

  public static int of(Rumor rumor) {
    return switch (rumor) {
      case Rumor.Told(Member member) -> of(member) + FRAME;
      case Rumor.Refuted refuted -> FRAME + IDENTITY + refuted.about().name().value().length() + 14;
      case Rumor.Accused accused -> {
        int bytes = FRAME + IDENTITY + accused.about().name().value().length() + 12;
        for (var accuser : accused.accusers()) {
          bytes += 2 + accuser.value().length();
        }
        yield bytes;
      }
    };
  }

  public static int of(Member member) {
    return IDENTITY + member.id().name().value().length() + ADDRESS + 14 + of(member.metadata());
  }

  public static int of(NodeMetadata metadata) {
    int bytes =
        12
            + metadata.linkAddress().map(Sizes::of).orElse(0)
            + metadata.arbiterAddress().map(Sizes::of).orElse(0)
            + (metadata.protocols().equals(ProtocolVersions.FIRST) ? 0 : PROTOCOLS)
            + (metadata.arbiterOutnumbered() ? FLAG : 0);
    for (String role : metadata.roles()) {
      bytes += ofRole(role);
    }
    return bytes;
  }

  /**
   * The size that {@link NodeMetadata#BYTES_MAX} limits. The role of the memory store counts only
   * as it is encoded, so that the roles which a released node accepts leave room for it.
   */
  public static int counted(NodeMetadata metadata) {
    int spared = metadata.roles().contains(MEMORY_STORE_ROLE) ? ofRole(MEMORY_STORE_ROLE) : 0;
    return Math.max(of(metadata) - spared, Values.write(metadata).getSerializedSize());
  }

  private static int ofRole(String role) {
    return 3 + 3 * role.length();
  }

  private static int of(InetSocketAddress address) {
    return ADDRESS + (address.isUnresolved() ? 3 * address.getHostString().length() : 0);
  }
}
