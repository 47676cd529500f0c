package io.roster.junit;

import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import io.roster.worker.Workers;
import org.junit.jupiter.api.Tag;

@Tag("slow")
@SuppressWarnings("NullAway.Init") // start sets the fields
class ClientWorkerRefIT extends WorkerRefContract {
  private RosterNode node;
  private RosterClient client;

  NodeOptions options() {
    return NodeOptions.loopback("a").withStore("memory");
  }

  @Override
  void start(RosterModule... modules) throws Exception {
    node = RosterNode.start(options(), modules);
    client = RosterClient.connect("localhost:" + node.linkAddress().getPort(), modules);
  }

  @Override
  RosterNode node() {
    return node;
  }

  @Override
  Workers caller() {
    return client;
  }

  @Override
  void closeCaller() {
    client.close();
  }

  @Override
  void stop() {
    client.close();
    node.crash();
  }
}
