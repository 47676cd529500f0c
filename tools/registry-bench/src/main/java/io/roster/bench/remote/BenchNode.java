package io.roster.bench.remote;

import io.roster.net.tls.Certificates;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.io.OutputStream;
import java.nio.file.Path;

/** A JVM with one node on loopback. Exits when stdin is closed. */
final class BenchNode {

  static final String READY = "bench node at ";

  private BenchNode() {}

  /** An empty {@code certificates} path disables TLS. */
  static RosterNode start(String name, Path certificates, HostPort... seeds) throws Exception {
    var options = NodeOptions.loopback(name, seeds);
    if (!certificates.toString().isEmpty()) {
      options =
          options.withSecurity(options.security().withCertificates(Certificates.in(certificates)));
    }
    return RosterNode.builder(options).module(new BenchModule()).start();
  }

  /** Arguments: the node's name, its certificate directory and a seed. */
  public static void main(String[] arguments) throws Exception {
    try (var node = start(arguments[0], Path.of(arguments[1]), HostPort.parse(arguments[2]))) {
      System.out.println(READY + node.gossipAddress().getPort());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
