package io.roster.node.cli.internal.console;

import io.roster.node.admin.TokenFile;
import io.roster.node.config.internal.IpAddresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Finds another node of a local cluster, whose admin ports count upwards, if the first is down. */
final class LocalAdminPorts {
  private static final int NODES_MAX = 16;
  private static final int CONNECT_MILLIS = 2_000;

  private LocalAdminPorts() {}

  /** Tries only ports with a token file of this user, because others may not belong to a node. */
  static Optional<InetSocketAddress> substituteFor(InetSocketAddress first) {
    return substituteFor(
        first, it -> TokenFile.find(it).isPresent(), it -> IpAddresses.refuses(it, CONNECT_MILLIS));
  }

  static Optional<InetSocketAddress> substituteFor(
      InetSocketAddress first,
      Predicate<InetSocketAddress> isOwn,
      Predicate<InetSocketAddress> isDown) {
    List<InetSocketAddress> others =
        IntStream.range(1, NODES_MAX)
            .mapToObj(i -> new InetSocketAddress(first.getAddress(), first.getPort() + i))
            .filter(isOwn)
            .toList();
    return others.isEmpty() || !isDown.test(first)
        ? Optional.empty()
        : others.stream().filter(isDown.negate()).findFirst();
  }
}
