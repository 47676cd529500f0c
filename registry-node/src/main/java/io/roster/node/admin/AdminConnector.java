package io.roster.node.admin;

import io.roster.net.tls.Certificates;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The socket of the admin port: HTTP, and HTTPS on the same port if there are certificates.
 *
 * <p>Plain HTTP stays open to this machine for clients that cannot check the certificate: health
 * checks, browsers and commands. A local proxy counts as this machine. The port asks for no client
 * certificate, so that probes and monitoring can use it.
 */
final class AdminConnector {

  /** Above this limit the oldest connections are closed, so idle ones cannot block new ones. */
  static final int CONNECTIONS_MAX = 256;

  /** When the accept queue is full, clients retry only after a second. */
  private static final int ACCEPT_QUEUE = 1024;

  private AdminConnector() {}

  static ServerConnector create(
      Server server,
      HttpConfiguration http,
      InetSocketAddress bind,
      Optional<Certificates> certificates) {
    var plain = new HttpConnectionFactory(http);
    var connector =
        new ServerConnector(
            server,
            certificates
                .map(present -> new ConnectionFactory[] {detector(present, http), plain})
                .orElse(new ConnectionFactory[] {plain}));
    connector.setHost(bind.getAddress().getHostAddress());
    connector.setPort(bind.getPort());
    connector.setAcceptQueueSize(ACCEPT_QUEUE);
    connector.addBean(new Eviction(connector));
    return connector;
  }

  private static ConnectionFactory detector(Certificates certificates, HttpConfiguration http) {
    // Cluster certificates need not contain host names.
    http.addCustomizer(new SecureRequestCustomizer(false));
    var tls = new SslConnectionFactory(new Engines(certificates), "http/1.1");
    tls.setEnsureSecureRequestCustomizer(false);
    return new DetectorConnectionFactory(tls);
  }

  /** Uses the current certificates for each new connection. */
  private static final class Engines extends SslContextFactory.Server {

    private final Certificates certificates;

    Engines(Certificates certificates) {
      this.certificates = certificates;
      setSslContext(certificates.context());
    }

    @Override
    public SSLEngine newSSLEngine() {
      var engine = certificates.serverEngine();
      engine.setNeedClientAuth(false);
      return engine;
    }

    @Override
    public SSLEngine newSSLEngine(InetSocketAddress peer) {
      return newSSLEngine();
    }
  }

  private record Eviction(ServerConnector connector) implements Connection.Listener {

    @Override
    public void onOpened(Connection connection) {
      // Jetty still lists connections that have just been closed.
      var open =
          connector.getConnectedEndPoints().stream()
              .filter(EndPoint::isOpen)
              .sorted(Comparator.comparingLong(EndPoint::getCreatedTimeStamp))
              .toList();
      open.stream().limit(Math.max(0, open.size() - CONNECTIONS_MAX)).forEach(EndPoint::close);
    }
  }
}
