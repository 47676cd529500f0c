package io.roster.net.membership.internal.swim;

import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/**
 * A total order of the entries for one name, so that views converge in any order of arrival.
 * Compares incarnation, then whether the member left, then version, then state.
 */
final class Precedence {

  /** By bytes and not by text, because only some nodes may know an address by its host name. */
  static final Comparator<InetSocketAddress> ADDRESSES =
      Comparator.<InetSocketAddress>comparingInt(address -> bytes(address).length)
          .thenComparing(Precedence::bytes, Arrays::compareUnsigned)
          .thenComparingInt(InetSocketAddress::getPort);

  private Precedence() {}

  static int compare(Member left, Member right) {
    return compare(left, new StreamMessage.Row(right.id(), right.state(), right.version()));
  }

  static int compare(Member left, StreamMessage.Row right) {
    int order = Long.compare(left.id().incarnation(), right.id().incarnation());
    if (order == 0) {
      order = Boolean.compare(left.state() == MemberState.LEFT, right.state() == MemberState.LEFT);
    }
    if (order == 0) {
      order = Long.compare(left.version(), right.version());
    }
    return order != 0 ? order : Integer.compare(weight(left.state()), weight(right.state()));
  }

  /** Of two twins (same name and incarnation), the one with the greater address stays. */
  static boolean outranks(Member left, Member right) {
    return ADDRESSES.compare(left.gossipAddress(), right.gossipAddress()) > 0;
  }

  static int weight(MemberState state) {
    return switch (state) {
      case ALIVE -> 0;
      case SUSPECT -> 1;
      case DEAD -> 2;
      case LEFT -> 3;
    };
  }

  private static byte[] bytes(InetSocketAddress address) {
    return address.isUnresolved()
        ? address.getHostString().getBytes(StandardCharsets.UTF_8)
        : address.getAddress().getAddress();
  }
}
