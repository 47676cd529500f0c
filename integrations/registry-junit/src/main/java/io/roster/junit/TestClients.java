package io.roster.junit;

import io.roster.net.client.RosterClient;
import io.roster.net.internal.call.ClientPlatform;
import io.roster.net.transport.ClientDialer;
import io.roster.worker.RosterModule;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The open clients of a test cluster. Thread-safe.
 *
 * <p>A client has one address, behind which the cluster chooses a node, as a load balancer would.
 * Its own choice would be random, and a test should take the same course each time.
 */
final class TestClients implements AutoCloseable {

  private final ClusterLoop loop;
  private final InstantSource clock;
  private final Supplier<Stream<TestNode>> nodes;
  private final Map<Dialer, RosterClient> open = new ConcurrentHashMap<>();

  /** {@code nodes} gives the running nodes, the best for a client first. */
  TestClients(ClusterLoop loop, InstantSource clock, Supplier<Stream<TestNode>> nodes) {
    this.loop = loop;
    this.clock = clock;
    this.nodes = nodes;
  }

  RosterClient connect(TestNode first, List<RosterModule> modules) {
    var builder =
        RosterClient.builder("test", "in memory, nothing checks it").address("127.0.0.1", 0);
    modules.forEach(builder::module);
    var dialer = new Dialer(first);
    var client = builder.openOn(new ClientPlatform(dialer, dialer.inbox, dialer.inbox, clock));
    open.put(dialer, client);
    loop.executeAndWait(() -> {});
    return client;
  }

  @Override
  public void close() {
    open.values().forEach(RosterClient::close);
  }

  private final class Dialer implements ClientDialer {

    final ClusterLoop.Inbox inbox = loop.new Inbox();

    /** The test's choice at first, and then any node but the last. Changed on the loop. */
    private Comparator<TestNode> preference;

    Dialer(TestNode first) {
      preference = Comparator.comparing(node -> node != first);
    }

    @Override
    public void dial(InetSocketAddress address, Listener client) {
      inbox.execute(
          () ->
              nodes
                  .get()
                  .filter(node -> node.clientPort.isAccepting())
                  .min(preference)
                  .ifPresentOrElse(
                      node -> connect(client, node),
                      () -> client.onFailed(false, "no node of the test cluster runs")));
    }

    private void connect(Listener client, TestNode chosen) {
      preference = Comparator.comparing(node -> node == chosen);
      chosen.clientPort.accept(client);
    }

    @Override
    public void close() {
      open.remove(this);
    }
  }
}
