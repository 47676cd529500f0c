package io.roster.node.cli.internal.operate;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.Json;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code roster certs}: creates the certificates that a cluster needs for TLS. */
@Command(
    name = "certs",
    description = {
      "Creates certificates for nodes and clients, and a certificate authority if needed.",
      "Run it again to renew them. Running nodes reload the files."
    },
    footer = {
      "",
      "For example, for two nodes and a client:",
      "  roster certs a b --client shop",
      "  roster node --name a --certs certs/a",
      "",
      "Do not copy certs/authority to the nodes: it contains the authority's key.",
      "In production, use a dedicated authority for each cluster. Nodes need the",
      "extended key usages serverAuth and clientAuth; clients only clientAuth."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class CertsCommand implements RosterCommand {

  private static final String AUTHORITY = "authority";

  @Spec private CommandSpec spec;
  @Mixin private JsonOption json;

  @Parameters(paramLabel = "NODE", arity = "0..*", description = "Names of nodes.")
  private List<String> nodes = List.of();

  @Option(names = "--client", paramLabel = "NAME", description = "Name of a client. Repeatable.")
  private List<String> clients = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = "certs",
      description = "Output directory. Default: ${DEFAULT-VALUE}.")
  private Path folder;

  private record Issued(String name, String role, String folder) {}

  @Override
  public Integer call() {
    if (nodes.isEmpty() && clients.isEmpty()) {
      throw CommandFailure.usage("expected a NODE or --client NAME, got: neither");
    }
    var issued = new ArrayList<Issued>();
    try {
      var authority = CertificateAuthority.in(folder.resolve(AUTHORITY));
      for (var name : nodes) {
        issued.add(issue(authority, name, Role.NODE));
      }
      for (var name : clients) {
        issued.add(issue(authority, name, Role.CLIENT));
      }
    } catch (IOException e) {
      throw CommandFailure.failed("cannot create certificates: " + e.getMessage());
    }
    show(issued);
    return OK;
  }

  private Issued issue(CertificateAuthority authority, String name, Role role) throws IOException {
    if (name.equals(AUTHORITY)) {
      throw CommandFailure.usage("expected a name other than " + AUTHORITY + ", got: " + name);
    }
    var target = folder.resolve(name);
    if (isOfOtherRole(target, role)) {
      throw CommandFailure.usage(
          "expected different names for nodes and clients, got: " + name + " for both");
    }
    authority.issue(name, role, target);
    return new Issued(name, role.name().toLowerCase(Locale.ROOT), target.toString());
  }

  /** Prevents a client certificate from overwriting that of a running node with the same name. */
  private static boolean isOfOtherRole(Path target, Role role) {
    try {
      return Certificates.in(target).isNode() != (role == Role.NODE);
    } catch (IllegalArgumentException e) {
      // The folder has no usable certificate.
      return false;
    }
  }

  private void show(List<Issued> issued) {
    var out = spec.commandLine().getOut();
    if (json.isOn()) {
      out.println(
          Json.line(Map.of("authority", folder.resolve(AUTHORITY).toString(), "issued", issued)));
      return;
    }
    var table = new Table("name", "role", "folder");
    issued.forEach(one -> table.row(one.name(), one.role(), one.folder()));
    table.print(out);
  }
}
