package io.roster.bench.discovery;

import static java.util.stream.Collectors.joining;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.bench.load.Polling;
import io.roster.bench.load.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Servers of etcd on loopback. They do not sync to disk, because Roster keeps names in memory. */
public final class EtcdCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1:";

  private final List<Process> servers = new ArrayList<>();
  private final Thread atExit = new Thread(() -> servers.forEach(Process::destroyForcibly));
  private final Path data;

  public EtcdCluster() throws IOException {
    data = Files.createTempDirectory("roster-bench-etcd");
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Starts a server for every two ports, and returns their addresses for clients when all are
   * ready.
   */
  public List<String> start(List<String> ports, Path logs) throws Exception {
    int count = ports.size() / 2;
    List<String> urls = ports.stream().map(port -> "http://" + HOST + port).toList();
    String members =
        IntStream.range(0, count)
            .mapToObj(i -> name(i) + "=" + urls.get(count + i))
            .collect(joining(","));
    for (int i = 0; i < count; i++) {
      servers.add(
          new ProcessBuilder(
                  "etcd",
                  "--name=" + name(i),
                  "--data-dir=" + data.resolve(name(i)),
                  "--listen-client-urls=" + urls.get(i),
                  "--advertise-client-urls=" + urls.get(i),
                  "--listen-peer-urls=" + urls.get(count + i),
                  "--initial-advertise-peer-urls=" + urls.get(count + i),
                  "--initial-cluster=" + members,
                  "--unsafe-no-fsync",
                  "--logger=zap",
                  "--log-level=error")
              .redirectErrorStream(true)
              .redirectOutput(logs.resolve(name(i) + ".log").toFile())
              .start());
    }
    for (String port : ports.subList(0, count)) {
      var _ = Polling.await("a healthy etcd", () -> isHealthy(Integer.parseInt(port)));
    }
    return ports.subList(0, count).stream().map(HOST::concat).toList();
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
  public void close() throws IOException {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    Runtime.getRuntime().removeShutdownHook(atExit);
    MoreFiles.deleteRecursively(data, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
