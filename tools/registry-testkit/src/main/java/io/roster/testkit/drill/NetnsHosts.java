package io.roster.testkit.drill;

import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Nodes {@code n1} to {@code nN}, each in its own JVM and network namespace. All are seeds. */
public class NetnsHosts extends JvmHosts {
  public static final int GOSSIP_PORT = 7001;

  private final NetnsNetwork network;

  /**
   * Throws {@link IllegalStateException} if namespaces are unavailable. With {@code isIpv6}, the
   * hosts have only IPv6.
   */
  @SuppressWarnings("this-escape") // super.close calls nothing of a subclass
  public NetnsHosts(int size, Path logs, boolean isIpv6) {
    super(size, logs);
    try {
      network = NetnsNetwork.open(size, isIpv6);
    } catch (RuntimeException e) {
      super.close();
      throw e;
    }
  }

  /** Returns 3 for {@code n3}. */
  public static int number(String nodeName) {
    return Integer.parseInt(nodeName.substring(1));
  }

  /** Returns {@code n1,n2} for 2. */
  public static String firstNames(int count) {
    return String.join(",", IntStream.rangeClosed(1, count).mapToObj(it -> "n" + it).toList());
  }

  public NetnsNetwork network() {
    return network;
  }

  public List<String> addresses() {
    return IntStream.rangeClosed(1, network.size()).mapToObj(network::address).toList();
  }

  @Override
  public HostPort gossip(int number) {
    return new HostPort(network.address(number), GOSSIP_PORT);
  }

  @Override
  protected JvmLaunch onHost(int number, JvmLaunch launch) {
    return launch.withPlace(network.place(number));
  }

  @Override
  public void split(Split split) {
    network.cut(split.dropped());
  }

  @Override
  public void heal() {
    network.heal();
  }

  @Override
  public void close() {
    super.close();
    network.close();
  }
}
