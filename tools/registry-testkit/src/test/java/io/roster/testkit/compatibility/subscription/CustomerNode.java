package io.roster.testkit.compatibility.subscription;

import com.google.gson.JsonElement;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.NameSurvey;

/** A node with the {@link Customer} types. */
public record CustomerNode(RosterNode node, AdminPort admin) implements AutoCloseable {

  static CustomerNode start(NodeOptions options, String store) throws Exception {
    var node =
        RosterNode.start(
            options.port(0).withPreset(Preset.LAN).withStore(store), new Customer.Types());
    var admin = new AdminPort("127.0.0.1:" + node.adminAddress().getPort());
    admin.json("GET /health/ready", "");
    return new CustomerNode(node, admin);
  }

  JsonElement roster(String command) {
    return NameSurvey.run(command + " --json --admin " + admin.address());
  }

  @Override
  public void close() {
    node.close();
  }
}
