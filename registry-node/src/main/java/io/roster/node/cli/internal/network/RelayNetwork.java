package io.roster.node.cli.internal.network;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.roster.net.internal.detour.Detour;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Relays gossip, links and Hazelcast between child nodes on 127.0.0.1, and can cut them as silently
 * as a firewall. Clients connect directly. Thread-safe.
 *
 * <p>The cut is here and not in the nodes, so it is atomic, and it holds for a node that is paused,
 * killed or started again. {@link Detour} is the nodes' side.
 *
 * <p>As behind a firewall, datagrams are dropped and new connections time out, while data, closes
 * and resets wait for the heal. Unlike there, TCP resumes without a backoff.
 */
public final class RelayNetwork implements AutoCloseable {

  /** Of gossip, links and Hazelcast, above the gossip port. */
  private static final List<Integer> PORT_OFFSETS = List.of(0, 100, 300);

  /** From one node to another. Others fail. Those to a paused node stay until it resumes. */
  static final int CONNECTIONS_MAX = 32;

  private static final int HEADER_TIMEOUT_MILLIS = 10_000;
  private static final int DATAGRAM_BYTES_MAX = 65_535;

  private final Map<String, Integer> gossipPorts;
  private final Map<Integer, String> nodesByPort = new TreeMap<>();
  private final ServerSocket listener;
  private final DatagramSocket datagrams;
  private final Set<Socket> diallers = ConcurrentHashMap.newKeySet();
  private final Multiset<String> pairs = ConcurrentHashMultiset.create();
  private volatile BiPredicate<String, String> drops = (_, _) -> false;

  private RelayNetwork(Map<String, Integer> gossipPorts) throws IOException {
    this.gossipPorts = Map.copyOf(gossipPorts);
    gossipPorts.forEach(
        (node, port) -> PORT_OFFSETS.forEach(offset -> nodesByPort.put(port + offset, node)));
    checkArgument(
        nodesByPort.size() == gossipPorts.size() * PORT_OFFSETS.size(),
        "expected nodes that share no port, got: %s",
        gossipPorts);
    datagrams = new DatagramSocket(Detour.local(0));
    try {
      datagrams.setReceiveBufferSize(1 << 20);
      listener = new ServerSocket(0, 1_024, Detour.local(0).getAddress());
    } catch (IOException e) {
      datagrams.close();
      throw e;
    }
  }

  /** Takes the gossip port of each node by its name. Its other ports must be the default ones. */
  public static RelayNetwork open(Map<String, Integer> gossipPorts) throws IOException {
    var network = new RelayNetwork(gossipPorts);
    RelayedConnection.THREADS.newThread(network::acceptAll).start();
    RelayedConnection.THREADS.newThread(network::forwardDatagrams).start();
    return network;
  }

  /** The option that puts a node's JVM on this network. */
  public String jvmOption(String node) {
    return detourOf(node).jvmOption();
  }

  public Detour detourOf(String node) {
    var peers = new TreeMap<>(nodesByPort);
    peers.values().removeIf(node::equals);
    var peerPorts = List.copyOf(peers.keySet());
    return new Detour(listener.getLocalPort(), datagrams.getLocalPort(), portOf(node), peerPorts);
  }

  /** Replaces the previous cut. A node on no side reaches all others. */
  public void split(List<? extends Collection<String>> sides) {
    var sideOf = new HashMap<String, Integer>();
    for (int side = 0; side < sides.size(); side++) {
      for (String node : sides.get(side)) {
        var _ = portOf(node);
        checkArgument(sideOf.put(node, side) == null, "expected %s once, got: %s", node, sides);
      }
    }
    cut(
        (from, to) ->
            sideOf.containsKey(from)
                && sideOf.containsKey(to)
                && !sideOf.get(from).equals(sideOf.get(to)));
  }

  /**
   * Drops what one node sends to another. That stalls their TCP connections in both directions,
   * which need acknowledgements. Replaces the previous cut.
   */
  public void cut(BiPredicate<String, String> dropsFromTo) {
    drops = dropsFromTo;
  }

  public void heal() {
    cut((_, _) -> false);
  }

  @Override
  public void close() {
    datagrams.close();
    RelayedConnection.close(listener);
    diallers.forEach(RelayedConnection::close);
  }

  private int portOf(String node) {
    Integer port = gossipPorts.get(node);
    checkArgument(port != null, "expected a node of this network, got: %s", node);
    return port;
  }

  /** Nothing passes to a port that no node has. */
  private boolean passes(int fromPort, int toPort) {
    String from = nodesByPort.get(fromPort);
    String to = nodesByPort.get(toPort);
    return from != null && to != null && !drops.test(from, to);
  }

  private void forwardDatagrams() {
    byte[] bytes = new byte[DATAGRAM_BYTES_MAX];
    var header = ByteBuffer.wrap(bytes);
    while (!datagrams.isClosed()) {
      try {
        var datagram = new DatagramPacket(bytes, bytes.length);
        datagrams.receive(datagram);
        int to = header.getChar(2);
        if (datagram.getLength() >= Detour.HEADER_BYTES && passes(header.getChar(0), to)) {
          datagram.setSocketAddress(Detour.local(to));
          datagrams.send(datagram);
        }
      } catch (IOException _) {
        // Packet loss, unless the network was closed.
      }
    }
  }

  private void acceptAll() {
    // For all pairs, and for those that have not sent their header yet.
    int max = CONNECTIONS_MAX * gossipPorts.size() * gossipPorts.size();
    while (!listener.isClosed()) {
      try {
        var dialler = listener.accept();
        diallers.add(dialler);
        if (diallers.size() > max || listener.isClosed()) {
          diallers.remove(dialler);
          dialler.close();
        } else {
          RelayedConnection.THREADS.newThread(() -> serve(dialler)).start();
        }
      } catch (IOException _) {
        // Closed, or out of file descriptors.
        RelayedConnection.pause();
      }
    }
  }

  private void serve(Socket dialler) {
    try (dialler;
        var target = new Socket(Proxy.NO_PROXY)) {
      dialler.setSoTimeout(HEADER_TIMEOUT_MILLIS);
      var header = new DataInputStream(dialler.getInputStream());
      int from = header.readUnsignedShort();
      int to = header.readUnsignedShort();
      if (nodesByPort.containsKey(from) && nodesByPort.containsKey(to)) {
        String pair = nodesByPort.get(from) + " " + nodesByPort.get(to);
        try {
          if (pairs.add(pair, 1) < CONNECTIONS_MAX) {
            new RelayedConnection(dialler, target, () -> !passes(from, to) || !passes(to, from))
                .run(Detour.local(to));
          }
        } finally {
          pairs.remove(pair);
        }
      }
    } catch (IOException | InterruptedException _) {
      // The dialler has given up, or sees its attempt fail.
    } finally {
      diallers.remove(dialler);
    }
  }
}
