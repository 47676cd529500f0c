package io.roster.testkit.drill.internal.lease;

import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.internal.DrillTask;
import io.roster.testkit.drill.internal.LeaseStage;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The programs outside the cluster, in one JVM that reaches all nodes. Each node starts with two
 * Java holders, two HTTP holders, a watch and lookups. Two holders of different nodes share a lock.
 */
public final class LeaseUsers {
  static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(20);

  private final LeaseTally tally = new LeaseTally();
  private final List<String> names = new ArrayList<>();
  private final PortCaller port;
  private final String secret;

  private LeaseUsers(PortCaller port, String secret) {
    this.port = port;
    this.secret = secret;
  }

  /**
   * The arguments are the files of the client secret and the HTTP token, and the nodes' gossip
   * addresses. Once all leases are open, it replies to each command with the verdict so far.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    var hosts = Stream.of(args).skip(2).map(HostPort::parse).toList();
    var port =
        new PortCaller(HttpClient.newHttpClient(), hosts, Files.readString(Path.of(args[1])));
    var users = new LeaseUsers(port, Files.readString(Path.of(args[0])).strip());
    users.start();
    AgentInput.readAll(
        line ->
            AgentLine.print(
                "reply", line.word(0), users.tally.verdict(users.names.size()).toJson()));
    Runtime.getRuntime().halt(0);
  }

  private void start() throws InterruptedException {
    int nodes = port.hosts().size();
    // In two waves, so that every node has leaders.
    for (int wave = 0; wave < 2; wave++) {
      var registered = new CountDownLatch(2 * nodes);
      for (int i = 0; i < nodes; i++) {
        int node = i;
        int lock = (i + wave) % nodes;
        String java = "svc-java-" + wave + "-" + i;
        String http = "svc-http-" + wave + "-" + i;
        names.addAll(List.of(java, http));
        spawn(() -> hold(connect(node), java, "java-" + lock, registered::countDown));
        var holder = new HttpHolder(port, tally, node);
        spawn(() -> holder.run(http, "http-" + lock, registered::countDown));
      }
      registered.await();
      Thread.sleep(Duration.ofSeconds(1));
    }
    for (int i = 0; i < nodes; i++) {
      int node = i;
      var _ = connect(node).watch("svc-", new Watch("the watch from n" + (node + 1)));
      spawn(() -> lookUp(node));
    }
  }

  private static void spawn(DrillTask task) {
    Thread.startVirtualThread(
        () -> {
          try {
            task.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private RosterClient connect(int node) {
    return LeaseStage.client(port.hosts().get(node), secret).open();
  }

  private void hold(RosterClient client, String name, String lock, Runnable onRegistered)
      throws InterruptedException {
    try (Lease lease = client.lease(TTL)) {
      var _ = lease.register(name, Map.of());
      onRegistered.run();
      var _ = lease.lock(lock, Duration.ofDays(1)).orElseThrow();
      var reign = tally.onLocked(lock, System.nanoTime());
      for (long now = System.nanoTime(); lease.isAlive(); now = System.nanoTime()) {
        reign.lastsUntil(now);
        Thread.sleep(STEP);
      }
      tally.onLost(name, lease.ended().join());
    } catch (IllegalStateException e) {
      tally.onLost(name, String.valueOf(e.getMessage()));
    }
  }

  private void lookUp(int node) throws InterruptedException {
    while (true) {
      for (String name : names) {
        if (port.send(node, "GET", "names/" + name, "none").status() == 404) {
          tally.onAbsent("a lookup on n" + (node + 1), name);
        }
        Thread.sleep(STEP);
      }
    }
  }

  private final class Watch implements NameWatch.Listener {
    private final String observer;

    Watch(String observer) {
      this.observer = observer;
    }

    @Override
    public void onSnapshot(List<NameEntry> entries) {
      var found = entries.stream().map(NameEntry::name).toList();
      names.stream().filter(name -> !found.contains(name)).forEach(this::onUnregistered);
    }

    @Override
    public void onRegistered(NameEntry entry) {
      // A name may get another pid when its lease moves.
    }

    @Override
    public void onUnregistered(String name) {
      tally.onAbsent(observer, name);
    }
  }
}
