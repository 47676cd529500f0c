package io.roster.bench.names;

import com.google.common.net.HostAndPort;
import io.roster.bench.Peer;
import io.roster.bench.discovery.EtcdCluster;
import io.roster.bench.discovery.HttpRegistry;
import io.roster.bench.discovery.ServiceWork;
import io.roster.bench.load.ServerProcesses;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.cluster.Place;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Three new servers of Roster or of etcd, which have the machine to themselves during one job.
 *
 * @param cluster has the JVMs: Roster's nodes, and the clients of either system
 * @param addresses for Java clients
 */
record RegistryServers(
    String system,
    NamesCluster cluster,
    List<String> addresses,
    ServerProcesses processes,
    Callable<Http> http) {

  /** A lease, and the HTTP port of each server. */
  record Http(HttpRegistry lease, List<Integer> ports) {}

  interface Job<T> {
    T run(RegistryServers servers) throws Exception;
  }

  /** Only voters open an HTTP port. */
  static <T> T onRoster(
      NamesPlan plan, String title, boolean hasQuorum, List<String> jvmOptions, Job<T> job)
      throws Exception {
    try (var cluster = new NamesCluster(plan, title, jvmOptions)) {
      Path tokens = plan.logs().resolve(title + "-tokens.jsonl");
      String token =
          HttpTokens.issue(
              tokens, "bench", List.of(Verb.REGISTER), List.of(HttpRegistry.PREFIX), List.of());
      cluster.start(
          _ -> hasQuorum ? cluster.addVoter("tokens=" + tokens) : cluster.addNode(Place.HERE));
      Callable<Http> http =
          () -> {
            var ports =
                Arrays.stream(cluster.askAll("http-port")).mapToObj(it -> (int) it).toList();
            return new Http(HttpRegistry.roster(ports.getFirst(), token), ports);
          };
      return job.run(
          new RegistryServers(
              "roster", cluster, cluster.clientAddresses(), cluster.processes(), http));
    }
  }

  static Peer etcdPeer(Peer.Run run) {
    return Peer.of("etcd", run).needing("etcd");
  }

  static <T> T onEtcd(NamesPlan plan, String title, Job<T> job) throws Exception {
    try (var clients = new NamesCluster(plan, title + "-etcd");
        var servers = new EtcdCluster(clients.data(), plan.tls())) {
      List<String> addresses =
          servers.start(
              NamesCluster.freePorts(EtcdCluster.PORTS * NamesCluster.NODES), plan.logs());
      var ports = addresses.stream().map(it -> HostAndPort.fromString(it).getPort()).toList();
      Callable<Http> http = () -> new Http(HttpRegistry.etcd(ports.getFirst()), ports);
      return job.run(new RegistryServers("etcd", clients, addresses, servers.processes(), http));
    }
  }

  /** Starts a JVM with {@link ServiceWork}. */
  Rates addClients() throws InterruptedException {
    return cluster.addClients(
        ServiceWork.class, Stream.concat(Stream.of(system), addresses.stream()).toList());
  }
}
