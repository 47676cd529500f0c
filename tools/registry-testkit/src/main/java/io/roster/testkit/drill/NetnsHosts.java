package io.roster.testkit.drill;

import io.roster.node.config.HostPort;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.network.NetnsNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes {@code n1} to {@code nN}, each in its own JVM and network namespace. All are seeds. */
public class NetnsHosts implements DrillHosts {
  public static final int GOSSIP_PORT = 7001;

  private final NetnsNetwork network;
  private final JvmCluster jvms;
  private final Path secret;
  private final Path clientSecret;

  /**
   * Throws {@link IllegalStateException} if namespaces are unavailable. With {@code isIpv6}, the
   * hosts have only IPv6.
   */
  public NetnsHosts(int size, Path logs, boolean isIpv6) {
    jvms = JvmCluster.open(logs, ReadyLine::is);
    try {
      secret = SecretFile.create(logs, "secret").path();
      clientSecret = SecretFile.create(logs, "client-secret").path();
      network = NetnsNetwork.open(size, isIpv6);
    } catch (RuntimeException e) {
      jvms.close();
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

  public Path secret() {
    return secret;
  }

  public List<String> addresses() {
    return IntStream.rangeClosed(1, network.size()).mapToObj(network::address).toList();
  }

  @Override
  public JvmNode start(int number, Consumer<String> lines) {
    var launch = launch(number, List.of());
    return start(number, launch.withJvmOptions(List.of(DrillModule.ENABLE)), lines);
  }

  /** The command line of a node without an agent, with further arguments. */
  public JvmLaunch launch(int number, List<String> more) {
    var seeds =
        addresses().stream().map(address -> new HostPort(address, GOSSIP_PORT).toString()).toList();
    var arguments =
        List.of(
            "--bind=" + network.address(number),
            "--port=" + GOSSIP_PORT,
            "--seeds=" + String.join(",", seeds),
            "--secret-file=" + secret,
            "--client-secret-file=" + clientSecret,
            "--unencrypted");
    return JvmLaunch.node("n" + number, Stream.concat(arguments.stream(), more.stream()).toList());
  }

  /** Starts any JVM on a host. */
  public JvmNode start(int number, JvmLaunch launch, Consumer<String> lines) {
    return jvms.start(launch.withPlace(network.place(number)), lines);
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
    jvms.close();
    network.close();
  }
}
