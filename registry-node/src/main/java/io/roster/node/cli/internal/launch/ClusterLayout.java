package io.roster.node.cli.internal.launch;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.DefaultCluster;
import io.roster.node.cli.internal.network.RelayNetwork;
import io.roster.node.config.HostPort;
import io.roster.node.log.internal.file.FirstStartMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The names and ports of the nodes of {@code roster cluster} and {@code roster drill app}. */
public record ClusterLayout(int size, int firstPort, boolean hasQuorum) {

  static final String HOST = "127.0.0.1";
  static final int DEFAULT_PORT = DefaultCluster.PORT;
  static final int NODES_MAX = 9;

  /** The ports of a node are 100 apart, in this order. */
  public enum Port {
    GOSSIP(0),
    LINK(100),
    ADMIN(200),
    HAZELCAST(300),
    HTTP(400);

    private final int offset;

    Port(int offset) {
      this.offset = offset;
    }
  }

  public record Node(String name, int basePort) {
    public int port(Port port) {
      return basePort + port.offset;
    }

    public String address(Port port) {
      return HOST + ":" + port(port);
    }
  }

  public ClusterLayout {
    if (size < 1 || size > NODES_MAX) {
      throw CommandFailure.usage("option --nodes: expected 1 to " + NODES_MAX + ", got: " + size);
    }
    int max = 65_536 - Port.HTTP.offset - size;
    if (firstPort < 1 || firstPort > max) {
      throw CommandFailure.usage("option --port: expected 1 to " + max + ", got: " + firstPort);
    }
  }

  static List<String> names(int size) {
    return IntStream.range(0, size).mapToObj(i -> Character.toString('a' + i)).toList();
  }

  public List<String> names() {
    return names(size);
  }

  public Node node(String name) {
    return new Node(name, firstPort + names().indexOf(name));
  }

  List<Node> nodes() {
    return names().stream().map(this::node).toList();
  }

  public static AdminClient client(int port) {
    return AdminClient.local(new HostPort(HOST, port));
  }

  public String addresses(Port port) {
    return nodes().stream().map(node -> node.address(port)).collect(joining(","));
  }

  /** Lets the voters start sooner. Call it once, for a new folder, before any node has run. */
  public void markAsNew(Path data) throws IOException {
    if (hasQuorum) {
      for (String name : names()) {
        FirstStartMark.put(data.resolve(name), name);
      }
    }
  }

  /** The flags of {@code roster node} that make it a member of this cluster. */
  public List<String> flagsOf(Node node, Path tokens, Path data, List<Path> modules) {
    var flags =
        Lists.newArrayList(
            "--name=" + node.name(),
            "--port=" + node.basePort(),
            "--http-port=" + node.port(Port.HTTP),
            "--http-tokens-file=" + tokens,
            "--client-owns=*",
            "--seeds=" + addresses(Port.GOSSIP));
    if (hasQuorum) {
      flags.add("--quorum=" + String.join(",", names()));
      flags.add("--data-dir=" + data.resolve(node.name()));
    }
    modules.forEach(jar -> flags.add("--module=" + jar));
    return flags;
  }

  public RelayNetwork openNetwork() throws IOException {
    return RelayNetwork.open(Maps.toMap(names(), it -> node(it).basePort()));
  }
}
