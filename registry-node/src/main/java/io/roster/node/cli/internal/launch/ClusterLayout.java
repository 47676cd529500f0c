package io.roster.node.cli.internal.launch;

import static java.util.stream.Collectors.joining;

import io.roster.node.cli.CommandFailure;
import java.util.List;
import java.util.stream.IntStream;

/** The names and ports of the nodes of {@code roster cluster}. */
record ClusterLayout(int size, int firstPort) {

  static final String HOST = "127.0.0.1";
  static final int DEFAULT_PORT = 7001;
  static final int NODES_MAX = 9;

  /** The ports of a node are 100 apart, in this order. */
  enum Port {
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

  record Node(String name, int basePort) {
    int port(Port port) {
      return basePort + port.offset;
    }

    String address(Port port) {
      return HOST + ":" + port(port);
    }
  }

  ClusterLayout {
    if (size < 1 || size > NODES_MAX) {
      throw CommandFailure.usage("option --nodes: expected 1 to " + NODES_MAX + ", got: " + size);
    }
    int max = 65_536 - Port.HTTP.offset - size;
    if (firstPort < 1 || firstPort > max) {
      throw CommandFailure.usage("option --port: expected 1 to " + max + ", got: " + firstPort);
    }
  }

  List<Node> nodes() {
    return IntStream.range(0, size)
        .mapToObj(i -> new Node(Character.toString('a' + i), firstPort + i))
        .toList();
  }

  String addresses(Port port) {
    return nodes().stream().map(node -> node.address(port)).collect(joining(","));
  }

  /** The flags of {@code roster node} that make it a voter of this cluster. */
  List<String> flagsOf(Node node) {
    return List.of(
        "--name=" + node.name(),
        "--port=" + node.basePort(),
        "--http-port=" + node.port(Port.HTTP),
        "--seeds=" + addresses(Port.GOSSIP),
        "--quorum=" + nodes().stream().map(Node::name).collect(joining(",")));
  }
}
