package io.roster.bench.zookeeper;

import com.google.common.net.HostAndPort;
import io.roster.bench.Harness;
import io.roster.bench.load.BenchTls;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Polling;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/**
 * A JVM with the counterparts of a node: a ZooKeeper server, a session, and a cache of all names
 * for local lookups.
 */
public final class ZooKeeperMember {

  /** For clients, for followers and for elections. */
  public static final int PORTS = 3;

  private ZooKeeperMember() {}

  /**
   * Arguments: this server's number from 1, the ports of all servers, and a folder for its data.
   */
  public static void main(String[] arguments) throws Exception {
    int number = Integer.parseInt(arguments[0]);
    String address =
        startServer(number, List.of(arguments[1].split(",", -1)), Path.of(arguments[2]));
    var session = new ZooKeeperSession(address);
    var cache = CuratorCache.build(session.curator, ZooKeeperSession.CACHED);
    cache.start();
    var _ = session.register(ZooKeeperSession.CACHED, "member-" + number);

    var requests = ZooKeeperClients.requests(List.of(session));
    // The cache also holds the parent.
    requests.on(
        "members",
        count -> Polling.await(count + " members", () -> cache.size() > Integer.parseInt(count)));
    requests.on("client-port", _ -> HostAndPort.fromString(address).getPort());
    requests.on("leads", _ -> isLeader() ? 1 : 0);
    requests.on("failed", _ -> 0); // a failure fails its request
    requests.onList(
        "race",
        start ->
            NameRounds.race(start, (_, name) -> session.register(ZooKeeperSession.CACHED, name)));
    requests.serve(address);
  }

  private static String startServer(int number, List<String> ports, Path folder) throws Exception {
    BenchTls.ofThisJvm().ifPresent(ZooKeeperClients::useTls);
    System.setProperty("zookeeper.admin.enableServer", "false");
    Files.writeString(Files.createDirectories(folder).resolve("myid"), String.valueOf(number));
    var config = new Properties();
    config.setProperty("dataDir", folder.toString());
    config.setProperty("initLimit", "20");
    config.setProperty("syncLimit", "10");
    config.setProperty("sslQuorum", String.valueOf(BenchTls.ofThisJvm().isPresent()));
    for (int i = 0; i < ports.size(); i += PORTS) {
      config.setProperty(
          "server." + (i / PORTS + 1),
          "127.0.0.1:%s:%s;127.0.0.1:%s"
              .formatted(ports.get(i + 1), ports.get(i + 2), ports.get(i)));
    }
    ZooKeeperServerEmbedded.builder()
        .baseDir(folder)
        .configuration(config)
        .build()
        .start(Harness.TIMEOUT.toMillis());
    return "127.0.0.1:" + ports.get((number - 1) * PORTS);
  }

  private static boolean isLeader() throws JMException {
    var leader = new ObjectName("org.apache.ZooKeeperService:name2=Leader,*");
    return !ManagementFactory.getPlatformMBeanServer().queryNames(leader, null).isEmpty();
  }
}
