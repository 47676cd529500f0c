package io.roster.node.http.internal;

import com.google.common.base.Throwables;
import com.google.common.collect.MapMaker;
import com.google.common.net.HostAndPort;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.router.Endpoint;
import io.roster.core.identity.NodeName;
import io.roster.net.tls.Certificates;
import io.roster.node.config.internal.IpAddresses;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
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
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * The server behind the admin port or the HTTP port: HTTP, and HTTPS on the same port if there are
 * certificates.
 *
 * <p>Plain HTTP stays open to this machine for clients that cannot check the certificate: health
 * checks, browsers and commands. A local proxy counts as this machine. The port asks for no client
 * certificate, so that probes and monitoring can use it.
 */
public final class HttpSocket {

  /**
   * Above so many connections that have shown no token, the oldest of them are closed, so idle ones
   * cannot block new ones.
   */
  public static final int UNTRUSTED_MAX = 1_024;

  private static final int CONNECTIONS_MAX = 4_096;
  private static final int THREADS_MAX = 16;
  private static final int THREADS_MIN = 2;

  /** When the accept queue is full, clients retry only after a second. */
  private static final int ACCEPT_QUEUE = 1024;

  private final InetSocketAddress bind;
  private final Optional<Certificates> certificates;
  private final Set<EndPoint> trusted =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  public HttpSocket(InetSocketAddress bind, Optional<Certificates> certificates) {
    this.bind = bind;
    this.certificates = certificates;
  }

  /**
   * Starts a server that runs each request on a virtual thread.
   *
   * @param name for its threads
   * @param purpose for the error
   */
  public Javalin open(String name, NodeName node, String purpose, Consumer<JavalinConfig> routes)
      throws BindException {
    var javalin =
        Javalin.create(
            config -> {
              config.jetty.threadPool = threadPool(name, node);
              config.jetty.addConnector(this::connector);
              config.startup.showJavalinBanner = false;
              config.startup.showOldJavalinVersionWarning = false;
              config.startup.startupWatcherEnabled = false;
              config.concurrency.useVirtualThreads = true;
              config.http.defaultContentType = "application/json";
              routes.accept(config);
            });
    try {
      return javalin.start();
    } catch (RuntimeException e) {
      javalin.stop();
      var problem =
          new BindException(
              "expected a free port for %s at %s, got: %s"
                  .formatted(
                      purpose,
                      HostAndPort.fromParts(bind.getAddress().getHostAddress(), bind.getPort()),
                      Throwables.getRootCause(e).getMessage()));
      problem.initCause(e);
      throw problem;
    }
  }

  /** Adds a route. Javalin itself would answer HEAD with 200, whatever GET answers. */
  public static void addRoute(
      JavalinConfig config, HandlerType method, String path, Handler handler) {
    withHead(method).forEach(it -> config.routes.addEndpoint(new Endpoint(it, path, handler)));
  }

  /** HEAD is GET without the body. */
  static List<HandlerType> withHead(HandlerType method) {
    return method.equals(HandlerType.GET) ? List.of(method, HandlerType.HEAD) : List.of(method);
  }

  /** The connection of this request is never closed to make room for another. */
  public void trust(Context context) {
    trusted.add(socketOf(context));
  }

  static EndPoint socketOf(Context context) {
    EndPoint end = endPoint(context);
    return end instanceof EndPoint.Wrapper tls ? tls.unwrap() : end;
  }

  static EndPoint endPoint(Context context) {
    return ServletContextRequest.getServletContextRequest(context.req())
        .getConnectionMetaData()
        .getConnection()
        .getEndPoint();
  }

  /** A port that is bound to one address sees local requests come from outside loopback. */
  public static boolean isThisMachine(String address) {
    try {
      return IpAddresses.isOwn(InetAddress.getByName(address));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static QueuedThreadPool threadPool(String name, NodeName node) {
    var pool = new QueuedThreadPool(THREADS_MAX, THREADS_MIN);
    pool.setName(name + "@" + node);
    pool.setDaemon(true);
    pool.setVirtualThreadsExecutor(
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name(name + "-request@" + node).factory()));
    return pool;
  }

  private ServerConnector connector(Server server, HttpConfiguration http) {
    // Otherwise a token that differs only in case from the connection's last one is read as that.
    http.setHeaderCacheCaseSensitive(true);
    http.addCustomizer(new RoutingCheck());
    var plain = new HttpConnectionFactory(http);
    var connector =
        new SelectorConnector(
            server,
            certificates
                .map(present -> new ConnectionFactory[] {detector(present, http), plain})
                .orElse(new ConnectionFactory[] {plain}));
    connector.setHost(bind.getAddress().getHostAddress());
    connector.setPort(bind.getPort());
    connector.setAcceptQueueSize(ACCEPT_QUEUE);
    connector.addBean(new Eviction(connector, trusted));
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

  private record Eviction(ServerConnector connector, Set<EndPoint> trusted)
      implements Connection.Listener {

    @Override
    public void onOpened(Connection connection) {
      if (connector.getConnectedEndPoints().size() <= UNTRUSTED_MAX) {
        return;
      }
      // Jetty still lists connections that have just been closed.
      var open = connector.getConnectedEndPoints().stream().filter(EndPoint::isOpen).toList();
      var untrusted = open.stream().filter(end -> !trusted.contains(end)).toList();
      int excess = Math.max(untrusted.size() - UNTRUSTED_MAX, open.size() - CONNECTIONS_MAX);
      untrusted.stream()
          .sorted(Comparator.comparingLong(EndPoint::getCreatedTimeStamp))
          .limit(Math.max(0, excess))
          .forEach(EndPoint::close);
    }
  }
}
