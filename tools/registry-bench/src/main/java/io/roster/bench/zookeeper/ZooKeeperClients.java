package io.roster.bench.zookeeper;

import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Requests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Registers names in ZooKeeper, from the JVM of a server or from one of its own. */
public final class ZooKeeperClients {

  private ZooKeeperClients() {}

  /** Arguments: the address of a server for each session. */
  public static void main(String[] addresses) throws Exception {
    var sessions = new ArrayList<ZooKeeperSession>();
    for (String address : addresses) {
      sessions.add(new ZooKeeperSession(address));
    }
    requests(sessions).serve("");
  }

  static Requests requests(List<ZooKeeperSession> sessions) {
    var requests = new Requests();
    requests.on("single", time -> single(sessions.getFirst(), ZooKeeperSession.CACHED, time));
    requests.on(
        "single-uncached", time -> single(sessions.getFirst(), ZooKeeperSession.UNCACHED, time));
    requests.on("many", time -> many(sessions, ZooKeeperSession.CACHED, time));
    requests.on("many-uncached", time -> many(sessions, ZooKeeperSession.UNCACHED, time));
    requests.on("fill", names -> fill(sessions, Integer.parseInt(names)));
    return requests;
  }

  private static int fill(List<ZooKeeperSession> sessions, int names) throws InterruptedException {
    Harness.runThreads(
        NameRounds.PROCESSES,
        caller -> {
          ZooKeeperSession session = sessions.get(caller % sessions.size());
          for (int i = caller; i < names; i += NameRounds.PROCESSES) {
            String name = NameRounds.name("name-", i);
            var _ = NameRounds.require(session.register(ZooKeeperSession.UNCACHED, name), name);
          }
        });
    return names;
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
