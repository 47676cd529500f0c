package io.roster.bench.discovery;

import static java.util.stream.Collectors.joining;

import io.roster.bench.load.BenchTls;
import io.roster.bench.load.Polling;
import io.roster.bench.load.ServerProcesses;
import io.roster.net.tls.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Servers of etcd on loopback. */
public final class EtcdCluster implements AutoCloseable {
  /** For clients, for peers, and for health checks without TLS. */
  public static final int PORTS = 3;

  private static final String HOST = "127.0.0.1:";

  private final List<Process> servers = new ArrayList<>();
  private final Thread atExit = new Thread(() -> servers.forEach(Process::destroyForcibly));
  private final Path data;
  private final Optional<BenchTls> tls;

  public EtcdCluster(Path data, Optional<BenchTls> tls) {
    this.data = data;
    this.tls = tls;
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Starts a server for every three ports, and returns their addresses for clients when all are
   * ready.
   */
  public List<String> start(List<String> ports, Path logs) throws Exception {
    launch(ports, logs);
    int count = ports.size() / PORTS;
    for (String port : ports.subList(2 * count, ports.size())) {
      var _ = Polling.await("a healthy etcd", () -> isHealthy(Integer.parseInt(port)));
    }
    return ports.subList(0, count).stream().map(HOST::concat).toList();
  }

  /** Does not wait. The first third of the ports is for clients. */
  void launch(List<String> ports, Path logs) throws IOException {
    int count = ports.size() / PORTS;
    String scheme = tls.isPresent() ? "https://" : "http://";
    List<String> healthPorts = ports.subList(2 * count, ports.size());
    List<String> urls = ports.stream().map(port -> scheme + HOST + port).toList();
    String members =
        IntStream.range(0, count)
            .mapToObj(i -> name(i) + "=" + urls.get(count + i))
            .collect(joining(","));
    for (int i = 0; i < count; i++) {
      var server =
          new ProcessBuilder(
              "etcd",
              "--name=" + name(i),
              "--data-dir=" + data.resolve(name(i)),
              "--listen-client-urls=" + urls.get(i),
              "--advertise-client-urls=" + urls.get(i),
              "--listen-peer-urls=" + urls.get(count + i),
              "--initial-advertise-peer-urls=" + urls.get(count + i),
              "--initial-cluster=" + members,
              "--listen-metrics-urls=http://" + HOST + healthPorts.get(i),
              "--logger=zap",
              "--log-level=error");
      tls.ifPresent(it -> server.command().addAll(flags(it)));
      servers.add(
          server
              .redirectErrorStream(true)
              .redirectOutput(logs.resolve(name(i) + ".log").toFile())
              .start());
    }
  }

  /** Between servers, etcd uses certificates of its own, because ours name no address. */
  private static List<String> flags(BenchTls tls) {
    return List.of(
        "--peer-auto-tls",
        "--client-cert-auth",
        "--trusted-ca-file=" + tls.authority(),
        "--cert-file=" + tls.server().resolve(Certificates.CERTIFICATE),
        "--key-file=" + tls.server().resolve(Certificates.KEY));
  }

  private static boolean isHealthy(int port) {
    try {
      return HttpRegistry.send(port, "GET /health", "", "").contains("true");
    } catch (IOException notYet) {
      return false;
    }
  }

  private static String name(int index) {
    return "etcd-server-" + (index + 1);
  }

  public ServerProcesses processes() {
    return new ServerProcesses(servers.stream().map(Process::pid).toList());
  }

  @Override
  public void close() {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
