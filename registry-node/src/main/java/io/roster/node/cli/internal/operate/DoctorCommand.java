package io.roster.node.cli.internal.operate;

import io.roster.node.admin.Doctor;
import io.roster.node.admin.Json;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.NodeView.Check;
import io.roster.node.admin.NodeView.NameRow;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster doctor}: runs the nodes' checks and compares their copies of the names. */
@Command(
    name = "doctor",
    description = {
      "Checks names, workers, jobs, membership, versions, copies, certificate, quorum and store.",
      "Exits with 1 if a check fails or a node is dead, but not for a warning.",
      "--with also compares the names of several nodes."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class DoctorCommand implements RosterCommand {

  @Mixin private AdminConsole admin;

  @Option(
      names = "--with",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "Admin ports of further nodes, separated by commas.")
  private List<String> others = new ArrayList<>();

  @Option(
      names = "--gone",
      paramLabel = "NODE",
      split = ",",
      description = "Dead nodes that will not return, separated by commas. They fail no check.")
  private List<String> gone = new ArrayList<>();

  private record Finding(String node, String check, boolean ok, String detail) {}

  @Override
  public Integer call() {
    var clients = new ArrayList<AdminClient>();
    clients.add(admin.client());
    others.forEach(other -> clients.add(admin.client(other)));
    var findings = new ArrayList<Finding>();
    Map<String, Map<String, String>> replicas = new LinkedHashMap<>();
    for (var client : clients) {
      try {
        var node = client.value("/members", NodeView.Members.class).node();
        client
            .rows("/doctor?gone=" + AdminClient.segment(String.join(",", gone)), Check.class)
            .forEach(check -> findings.add(finding(node, check)));
        if (clients.size() > 1) {
          replicas.put(node, owners(client));
        }
      } catch (CommandFailure e) {
        if (findings.isEmpty()) {
          throw e;
        }
        String reason = String.valueOf(e.getMessage());
        findings.add(new Finding(client.address().at().toString(), "answers", false, reason));
      }
    }
    if (replicas.size() > 1) {
      findings.add(finding("all", Doctor.compare(replicas)));
    }
    print(findings);
    return findings.stream().allMatch(Finding::ok) ? OK : FAILED;
  }

  private static Map<String, String> owners(AdminClient client) {
    var owners = new HashMap<String, String>();
    client.forEachRow(
        "/names",
        json -> {
          var row = Json.read(json, NameRow.class);
          owners.put(row.name(), row.pid());
        });
    return owners;
  }

  private void print(List<Finding> findings) {
    if (admin.isJson()) {
      admin.print(Json.line(findings));
      return;
    }
    var table = new Table("node", "check", "result", "detail");
    for (var f : findings) {
      if (f.ok()) {
        table.row(
            f.node(), f.check(), f.detail().startsWith(Doctor.WARNING) ? "warn" : "ok", f.detail());
      } else {
        table.wrong(f.node(), f.check(), "WRONG", f.detail());
      }
    }
    table.print(admin.out());
  }

  private static Finding finding(String node, Check check) {
    return new Finding(node, check.name(), check.ok(), check.detail());
  }
}
