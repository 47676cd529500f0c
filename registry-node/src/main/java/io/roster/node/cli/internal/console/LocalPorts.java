package io.roster.node.cli.internal.console;

import com.google.gson.JsonObject;
import io.roster.node.admin.Json;
import io.roster.node.admin.NodeView.Members;
import io.roster.node.cli.CommandFailure;
import io.roster.node.config.HostPort;
import io.roster.node.config.internal.IpAddresses;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Finds out what listens on a port of this machine. */
public class LocalPorts {
  private static final int TIMEOUT_MILLIS = 2_000;

  boolean isOpen(HostPort local) {
    return !IpAddresses.refuses(new InetSocketAddress(local.host(), local.port()), TIMEOUT_MILLIS);
  }

  /** The link ports of a node's members. Empty unless it replies, and is this user's. */
  List<Integer> linksKnownAt(HostPort admin) {
    try {
      var reply =
          AdminClient.local(admin)
              .request("GET", "/members", "", Duration.ofMillis(TIMEOUT_MILLIS));
      return reply instanceof JsonObject json && json.has("viewsAgree")
          ? Json.read(json, Members.class).members().stream()
              .filter(it -> !it.link().isEmpty())
              .map(it -> HostPort.parse(it.link()).port())
              .toList()
          : List.of();
    } catch (CommandFailure | IllegalArgumentException _) {
      return List.of();
    }
  }
}
