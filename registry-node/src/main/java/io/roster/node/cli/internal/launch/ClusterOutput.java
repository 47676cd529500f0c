package io.roster.node.cli.internal.launch;

import com.google.common.collect.ImmutableMap;
import io.roster.node.admin.Json;
import io.roster.node.admin.internal.probe.NodeChoices;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.launch.ClusterLayout.Node;
import io.roster.node.cli.internal.launch.ClusterLayout.Port;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;

/** What {@code roster cluster} prints: text, or a line of JSON for each event. Thread-safe. */
record ClusterOutput(PrintWriter out, PrintWriter err, boolean isJson) {

  void starting(int nodes, Path logs) {
    print(
        "starting",
        ImmutableMap.of("nodes", nodes, "logs", logs.toString()),
        "starting %s, with logs in %s".formatted(nodes == 1 ? "1 node" : nodes + " nodes", logs));
  }

  void chosen(NodeChoices choices) {
    print(
        "mode",
        ImmutableMap.of("voters", choices.hasVoters(), "store", choices.store()),
        choices.describe());
  }

  void started(Node node, long pid) {
    print(
        "node-started",
        ImmutableMap.of("node", node.name(), "pid", pid),
        "node %s is starting: pid %s".formatted(node.name(), pid));
  }

  void ready(Node node) {
    print("node-ready", Map.of("node", node.name()), "node " + node.name() + " is ready");
  }

  void ready(ClusterLayout layout, String httpToken) {
    Node first = layout.nodes().getFirst();
    String admin = first.address(Port.ADMIN);
    String page = ClusterLayout.client(first.port(Port.ADMIN)).page();
    String clients = layout.addresses(Port.LINK);
    String http = layout.addresses(Port.HTTP);
    String variables =
        layout.firstPort() == ClusterLayout.DEFAULT_PORT
            ? ""
            : "\n  export ROSTER_ADMIN=%s ROSTER_CONNECT=%s".formatted(admin, clients);
    print(
        "ready",
        ImmutableMap.of("page", page, "clients", clients, "http", http, "httpToken", httpToken),
        """
        the cluster is ready
          status page   %s
          Java clients  %s
          HTTP          %s

        Try this in other terminals:%s
          roster register services/web address=localhost:8080
          roster watch services/
          roster lock backup -- sleep 10
          roster cluster split a    # also heal, kill, pause and resume
          curl -H 'Authorization: Bearer %s' %s/v1/names

        The cluster accepts only your own programs, and Ctrl-C deletes it with its data."""
            .formatted(page, clients, http, variables, httpToken, first.address(Port.HTTP)));
  }

  void exited(Node node, int code, String outlook) {
    print(
        "node-exited",
        ImmutableMap.of("node", node.name(), "exitCode", code),
        "node %s has exited with code %s, and %s".formatted(node.name(), code, outlook));
  }

  void report(ClusterReport report) {
    AdminConsole.println(out, isJson ? Json.line(report) : report.text());
  }

  void stopped() {
    print("stopped", Map.of(), "the cluster has stopped");
  }

  /** For progress, warnings and what the nodes print. */
  void note(String line) {
    AdminConsole.println(err, line);
  }

  private void print(String event, Map<String, ?> values, String text) {
    AdminConsole.println(
        out,
        isJson
            ? Json.line(ImmutableMap.builder().put("event", event).putAll(values).buildOrThrow())
            : text);
  }
}
