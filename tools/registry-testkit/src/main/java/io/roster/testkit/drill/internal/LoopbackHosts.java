package io.roster.testkit.drill.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static io.roster.testkit.drill.NetnsHosts.number;

import com.google.common.collect.Maps;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.internal.FreePorts;
import io.roster.testkit.network.NetnsNetwork.Direction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Hosts on free ports of 127.0.0.1, whose traffic this JVM can relay. Needs no root and no tools.
 */
public final class LoopbackHosts extends JvmHosts {

  /** The threads of the network grow with the square of this. */
  private static final int HOSTS_MAX = 20;

  private final FreePorts ports = new FreePorts();
  private final Optional<RelayNetwork> network;

  /** Hosts whose traffic costs this JVM nothing, and cannot be cut. */
  public static LoopbackHosts withoutRelay(int size, Path logs) {
    return new LoopbackHosts(size, logs, false);
  }

  public LoopbackHosts(int size, Path logs) {
    this(size, logs, true);
  }

  private LoopbackHosts(int size, Path logs, boolean isRelayed) {
    super(checkSize(size), logs);
    var names = IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    try {
      network =
          isRelayed
              ? Optional.of(RelayNetwork.open(Maps.toMap(names, ports::of)))
              : Optional.empty();
    } catch (IOException | IllegalStateException e) {
      super.close();
      throw new IllegalStateException("cannot open a network on loopback: " + e.getMessage(), e);
    }
  }

  private static int checkSize(int size) {
    checkArgument(
        size >= 1 && size <= HOSTS_MAX,
        "expected 1 to %s hosts without network namespaces, got: %s",
        HOSTS_MAX,
        size);
    return size;
  }

  public int gossipPort(int number) {
    return ports.of("n" + number);
  }

  @Override
  public HostPort gossip(int number) {
    return new HostPort("127.0.0.1", gossipPort(number));
  }

  /** Gossip has the timing that it has in namespaces, unless the user has chosen another. */
  @Override
  public JvmLaunch launch(int number, List<String> more) {
    var flags = new ArrayList<>(more);
    if (System.getenv("ROSTER_CLUSTER_PRESET") == null
        && more.stream().noneMatch(flag -> flag.startsWith("--preset"))) {
      flags.add("--preset=lan");
    }
    return super.launch(number, flags);
  }

  @Override
  protected JvmLaunch onHost(int number, JvmLaunch launch) {
    return launch.withJvmOptions(network.map(it -> it.jvmOption("n" + number)).stream().toList());
  }

  @Override
  public void split(Split split) {
    var dropped = Set.copyOf(split.dropped());
    network
        .orElseThrow()
        .cut((from, to) -> dropped.contains(new Direction(number(from), number(to))));
  }

  @Override
  public void heal() {
    network.ifPresent(RelayNetwork::heal);
  }

  @Override
  public void close() {
    super.close();
    network.ifPresent(RelayNetwork::close);
  }
}
