package io.roster.bench.zookeeper;

import io.roster.bench.Harness;
import io.roster.bench.load.BenchTls;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.server.NettyServerCnxnFactory;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;

/** Registers names in ZooKeeper, from the JVM of a server or from one of its own. */
public final class ZooKeeperClients {

  private ZooKeeperClients() {}

  /** Arguments: the address of a server for each session. */
  public static void main(String[] addresses) throws Exception {
    BenchTls.ofThisJvm().ifPresent(ZooKeeperClients::useTls);
    var sessions = new ArrayList<ZooKeeperSession>();
    for (String address : addresses) {
      sessions.add(new ZooKeeperSession(address));
    }
    requests(sessions).serve("");
  }

  /**
   * Configures the sessions and the server of this JVM. Like Roster, they compare no host names.
   */
  static void useTls(BenchTls tls) {
    System.setProperty("zookeeper.clientCnxnSocket", ClientCnxnSocketNetty.class.getName());
    System.setProperty("zookeeper.serverCnxnFactory", NettyServerCnxnFactory.class.getName());
    System.setProperty("zookeeper.authProvider.x509", X509AuthenticationProvider.class.getName());
    System.setProperty("zookeeper.client.secure", "true");
    System.setProperty("zookeeper.client.portUnification", "true");
    System.setProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm", "NONE");
    for (String prefix : List.of("zookeeper.ssl.", "zookeeper.ssl.quorum.")) {
      System.setProperty(prefix + "keyStore.location", tls.keyAndCertificate().toString());
      System.setProperty(prefix + "trustStore.location", tls.authority().toString());
      System.setProperty(prefix + "trustStore.type", "PEM");
      System.setProperty(prefix + "hostnameVerification", "false");
    }
  }

  static Requests requests(List<ZooKeeperSession> sessions) {
    var requests = new Requests();
    requests.on("single", time -> single(sessions.getFirst(), ZooKeeperSession.CACHED, time));
    requests.on(
        "single-uncached", time -> single(sessions.getFirst(), ZooKeeperSession.UNCACHED, time));
    requests.on("many", time -> many(sessions, ZooKeeperSession.CACHED, time));
    requests.on("many-uncached", time -> many(sessions, ZooKeeperSession.UNCACHED, time));
    requests.act("fill", names -> fill(sessions, Integer.parseInt(names)));
    return requests;
  }

  private static void fill(List<ZooKeeperSession> sessions, int names) throws InterruptedException {
    Harness.runThreads(
        NameRounds.PROCESSES,
        caller -> {
          ZooKeeperSession session = sessions.get(caller % sessions.size());
          for (int i = caller; i < names; i += NameRounds.PROCESSES) {
            String name = NameRounds.name("name-", i);
            var _ = NameRounds.require(session.register(ZooKeeperSession.UNCACHED, name), name);
          }
        });
  }

  private static double single(ZooKeeperSession session, String parent, String time) {
    return NameRounds.single(
        Duration.parse(time),
        name -> NameRounds.require(session.registerAndUnregister(parent, name), name));
  }

  private static double many(List<ZooKeeperSession> sessions, String parent, String time)
      throws Exception {
    double rate =
        NameRounds.many(
            Duration.parse(time),
            (caller, name) -> sessions.get(caller % sessions.size()).register(parent, name));
    for (ZooKeeperSession session : sessions) {
      session.unregisterAll();
    }
    return rate;
  }
}
