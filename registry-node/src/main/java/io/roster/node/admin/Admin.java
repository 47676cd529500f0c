package io.roster.node.admin;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Part;
import io.roster.core.time.Ticker;
import io.roster.node.admin.internal.health.CertificateExpiry;
import io.roster.node.admin.internal.health.LiveView;
import io.roster.node.admin.internal.health.NodeReadiness;
import io.roster.node.admin.internal.metrics.GossipMetrics;
import io.roster.node.admin.internal.metrics.NodeMetrics;
import io.roster.node.admin.internal.metrics.SickMetrics;
import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.admin.internal.registry.ClusterHistory;
import io.roster.node.admin.internal.registry.LeaseAdminRoutes;
import io.roster.node.admin.internal.registry.ProcessRoutes;
import io.roster.node.admin.internal.registry.RegistryOverview;
import io.roster.node.admin.internal.registry.ToolboxRoutes;
import io.roster.node.admin.internal.workers.ExportRoutes;
import io.roster.node.admin.internal.workers.InspectionRoutes;
import io.roster.node.admin.internal.workers.StoreRoutes;
import io.roster.node.admin.internal.workers.WorkerReports;
import io.roster.node.admin.internal.workers.WorkerTypeRoutes;
import io.roster.node.admin.picture.ClusterPicture;
import io.roster.node.admin.picture.LoadSampler;
import io.roster.node.admin.picture.PeerChannel;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.config.NodeOptions;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.quorum.internal.Majority;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The admin part of a node: runs the HTTP server, records the history and watches the certificate's
 * expiry. A restart of the part restarts the server on the same port. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Admin implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Admin.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final NodeOptions options;
  private final NodeParts parts;
  private final RouteTable routes;
  private final CertificateExpiry expiry;
  private final NodeReadiness checks;
  private final PeerChannel peers;
  private final LiveView view;
  private final NodeMetrics metrics;
  private final NodeScans scans;
  private final ClusterPicture picture;
  private final Part part;
  private final AddressFile addressFile;
  private volatile int port;
  private @Nullable AdminServer server;
  private boolean isClosed;

  public Admin(NodeOptions options, NodeParts parts, RouteTable routes) {
    this.options = options;
    this.parts = parts;
    this.routes = routes;
    addressFile = new AddressFile(options);
    expiry =
        new CertificateExpiry(options.name(), options.security().certificates(), Clock.systemUTC());
    scans = new NodeScans(parts);
    part = Part.start(parts.system(), "admin");
    checks = new NodeReadiness(parts);
    picture = new ClusterPicture(parts, part, scans, checks::failingForVerdict);
    peers = new PeerChannel(parts.transport(), options.appVersion());
    view = new LiveView(parts, checks, expiry, picture, peers);
    metrics = new NodeMetrics(parts.services().meters(), options.name().value());
  }

  /** Opens the port. Operators can send the {@code messageTypes}, which are keyed by alias. */
  public synchronized void start(Map<String, Class<?>> messageTypes) throws BindException {
    routes.endModules();
    var messages = new JsonMessages(messageTypes, parts.services().types());
    var failures = parts.fleet().admin().failures();
    var adapted = new StoreRoutes(routes, parts.fleet().admin());
    StandardRoutes.install(adapted, view, name -> failures.find(new ProcessName(name)), parts::log);
    routes.get("/quorum", _ -> parts.quorum());
    new MajorityRoutes(Majority.of(parts.system()), parts.membership()).install(routes);
    new ProcessRoutes(view).install(routes);
    NodeProbe.install(routes, parts, view, scans);
    metrics.install(routes, view);
    metrics.installAppVersion(options.appVersion());
    metrics.install(parts.system()::stats);
    metrics.install(parts, scans);
    GossipMetrics.install(metrics.registry(), parts.membership()::stats, Ticker.SYSTEM);
    SickMetrics.install(metrics.registry(), parts.sickNodes(), part);
    new OperatorRoutes(parts, parts.fleet(), parts.fleet().admin(), messages)
        .install(adapted, view, scans);
    var reports = new WorkerReports(parts.fleet().admin().inspector(), messages);
    new InspectionRoutes(parts.fleet(), reports).install(adapted);
    new ExportRoutes(parts, options.cluster(), peers).install(routes);
    new ToolboxRoutes(parts, messages).install(routes);
    new KeyRoutes(parts.membership().keyRotation()).install(routes);
    new LeaseAdminRoutes(parts.services().registry()).install(routes);
    var history = new ClusterHistory(parts, peers);
    history.install(routes);
    var overview = new RegistryOverview(parts, history);
    overview.install(routes);
    metrics.install(parts.services().registry(), overview::lockCount);
    startPicture(history);
    expiry.watch(part);
    server = AdminServer.start(options, routes, ByteBudget.of(parts.system()));
    port = server.port();
    addressFile.write(address());
    part.onRestart(
        () -> {
          stopServer();
          reopen();
        });
  }

  private void startPicture(ClusterHistory history) {
    routes.get(
        "/picture", it -> picture.update(it.number("incarnation", 0), it.number("version", 0)));
    new WorkerTypeRoutes(parts, picture, peers).install(routes);
    var peerRoutes = new PeerRoutes(options.name(), peers);
    peerRoutes.offer(ClusterHistory.RECALL, history::recall);
    peerRoutes.install(routes);
    peers.listen(picture::onLoad, picture::onUsage, peerRoutes::answer);
    picture.start(new LoadSampler(metrics.totals(), scans), peers);
  }

  public NodeView view() {
    return view;
  }

  public NodeReadiness checks() {
    return checks;
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(options.admin().getAddress(), port);
  }

  /** Retries instead of crashing, because the node can work without its admin port. */
  private synchronized void reopen() {
    if (isClosed || server != null) {
      return;
    }
    try {
      server =
          AdminServer.start(
              options.withAdmin(address().getAddress(), port),
              routes,
              ByteBudget.of(parts.system()));
    } catch (BindException e) {
      LOG.warn("{}: cannot reopen the admin port: {}", options.name(), e.getMessage());
      var _ = part.after(RETRY_DELAY, this::reopen);
    }
  }

  private synchronized void stopServer() {
    try (var _ = server) {
      server = null;
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    part.close();
    addressFile.delete();
    try (metrics) {
      stopServer();
    }
  }
}
