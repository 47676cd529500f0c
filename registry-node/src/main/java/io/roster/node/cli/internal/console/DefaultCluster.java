package io.roster.node.cli.internal.console;

import static java.util.stream.Collectors.joining;

import io.roster.node.cli.CommandFailure;
import io.roster.node.config.HostPort;
import io.roster.node.config.internal.IpAddresses;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes for a command without an address, so that all commands use one cluster: the one
 * in the variables, or else that of the first local node from {@link #PORT} upwards.
 *
 * @param admin the variable ROSTER_ADMIN
 * @param connect the variable ROSTER_CONNECT
 */
public record DefaultCluster(
    LocalPorts probe,
    Optional<String> admin,
    Optional<String> connect,
    List<RunningCluster> running,
    Consumer<String> warn) {

  public static final int PORT = 7001;

  private static final int LINK = 100;
  private static final int ADMIN = 200;
  private static final int ADMIN_PORTS = 16;
  private static final int LINK_PORTS = 5;
  private static final String ONE_VARIABLE =
      "using the default ports, because only one of ROSTER_ADMIN and ROSTER_CONNECT is set";

  /** These change the node that they ask, so no other can stand in. */
  private static final Set<String> FOR_ONE_NODE =
      Set.of("drain", "undrain", "connect", "disconnect");

  /**
   * A neighbour that was started by hand may belong to another cluster, whose data these must not
   * touch. Scripts rely on the doctor to fail while its node is down.
   */
  private static final Set<String> FOR_ONE_CLUSTER =
      Set.of(
          "doctor",
          "export",
          "import",
          "unfreeze",
          "keys",
          "finish-upgrade",
          "declare-gone",
          "accept-loss",
          "discard",
          "discard-all");

  public static DefaultCluster find(Consumer<String> warn) {
    return new DefaultCluster(
        new LocalPorts(),
        AdminConsole.variable("ROSTER_ADMIN"),
        AdminConsole.variable("ROSTER_CONNECT"),
        RunningCluster.allIn(Path.of(System.getProperty("java.io.tmpdir"))),
        warn);
  }

  /** The admin port for the command with these words, such as {@code leases end}. */
  String adminFor(List<String> command) {
    boolean isForOneNode =
        command.stream().anyMatch(FOR_ONE_NODE::contains)
            || (admin.isPresent() && command.contains("doctor"));
    Optional<RunningCluster> cluster =
        admin.isPresent() ? named(admin, ADMIN) : following(connect, LINK);
    warnOfOthers(cluster);
    if (cluster.isPresent()) {
      List<HostPort> nodes = cluster.get().addresses(ADMIN);
      HostPort first = admin.flatMap(DefaultCluster::first).orElse(nodes.getFirst());
      return isForOneNode || replies(first) ? first.toString() : next(first, nodes);
    }
    if (admin.isPresent()) {
      return admin.get();
    }
    List<HostPort> nodes = local(ADMIN, ADMIN_PORTS);
    HostPort first = nodes.getFirst();
    return isForOneNode
            || command.stream().anyMatch(FOR_ONE_CLUSTER::contains)
            || probe.isOpen(first)
        ? first.toString()
        : next(first, nodes);
  }

  private String next(HostPort first, List<HostPort> nodes) {
    Optional<HostPort> next =
        nodes.stream().filter(it -> it.port() != first.port() && replies(it)).findFirst();
    next.ifPresent(it -> warn.accept("no node at " + first + ", using " + it));
    return next.orElse(first).toString();
  }

  /**
   * The link ports for a client, separated by commas.
   *
   * @param hasCredentials whether a cluster's name or secret is given, which may select a neighbour
   */
  public String links(boolean hasCredentials) {
    Optional<RunningCluster> cluster =
        connect.isPresent() ? named(connect, LINK) : following(admin, ADMIN);
    warnOfOthers(cluster);
    if (connect.isPresent()) {
      return connect.get();
    }
    if (hasCredentials && cluster.filter(it -> it.port() != PORT).isPresent()) {
      warn.accept(ONE_VARIABLE);
    }
    List<HostPort> ports = local(LINK, LINK_PORTS);
    List<HostPort> own =
        cluster.filter(_ -> !hasCredentials).map(this::linksOf).orElseGet(this::localLinks);
    if (cluster.isEmpty() || (admin.isEmpty() && running.size() == 1)) {
      ports.stream()
          .filter(it -> !own.contains(it) && probe.isOpen(it))
          .findFirst()
          .ifPresent(
              it ->
                  warn.accept(
                      "the node at "
                          + it
                          + " is not in the default cluster: check its --seeds, or choose a cluster with --connect"));
    }
    return (hasCredentials ? ports : own).stream().map(HostPort::toString).collect(joining(","));
  }

  /** On the default ports, this includes the nodes that were started by hand and have joined. */
  private List<HostPort> linksOf(RunningCluster cluster) {
    Stream<HostPort> joined =
        local(ADMIN, LINK_PORTS).stream()
            .skip(cluster.size())
            .filter(it -> cluster.port() == PORT && probe.isOpen(it))
            .filter(
                it ->
                    cluster.addresses(LINK).stream()
                        .map(HostPort::port)
                        .anyMatch(probe.linksKnownAt(it)::contains))
            .map(it -> new HostPort(it.host(), it.port() - ADMIN + LINK));
    return Stream.concat(cluster.addresses(LINK).stream(), joined).toList();
  }

  /** Leaves out the running nodes that the first one does not know. */
  private List<HostPort> localLinks() {
    List<HostPort> ports = local(LINK, LINK_PORTS);
    List<Integer> known =
        local(ADMIN, ADMIN_PORTS).stream()
            .map(probe::linksKnownAt)
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse(List.of());
    List<HostPort> own =
        local(LINK, ADMIN_PORTS).stream().filter(it -> known.contains(it.port())).toList();
    return own.isEmpty()
        ? ports
        : Stream.concat(own.stream(), ports.stream().filter(it -> !probe.isOpen(it)))
            .distinct()
            .toList();
  }

  /** The {@code roster cluster} with this {@code --port}, or else the default or only one. */
  public RunningCluster launcher(@Nullable Integer given) {
    Optional<RunningCluster> cluster;
    String where;
    if (given != null) {
      cluster = at(given);
      where = "--port " + given;
    } else if (admin.isPresent() || connect.isPresent()) {
      cluster = admin.isPresent() ? named(admin, ADMIN) : named(connect, LINK);
      where = "a node in " + (admin.isPresent() ? "ROSTER_ADMIN" : "ROSTER_CONNECT");
    } else {
      cluster = running.size() == 1 ? Optional.of(running.getFirst()) : at(PORT);
      where = "--port " + PORT;
      cluster.ifPresent(it -> warnOfOthers(Optional.of(it)));
    }
    return cluster.orElseThrow(
        () ->
            CommandFailure.failed(
                "expected a running 'roster cluster' with %s, got: %s"
                    .formatted(where, running.isEmpty() ? "none" : "only " + ports(running))));
  }

  private void warnOfOthers(Optional<RunningCluster> chosen) {
    if (admin.isEmpty() && connect.isEmpty()) {
      var others = running.stream().filter(it -> !chosen.equals(Optional.of(it))).toList();
      if (!others.isEmpty()) {
        warn.accept(
            "using the default ports, not the 'roster cluster' with %s: ROSTER_ADMIN=%s chooses that"
                .formatted(
                    ports(others.subList(0, 1)), others.getFirst().addresses(ADMIN).getFirst()));
      }
    } else if (admin.isPresent()
        && connect.isPresent()
        && !named(admin, ADMIN).equals(named(connect, LINK))) {
      warn.accept("ROSTER_ADMIN and ROSTER_CONNECT seem to name different clusters");
    }
  }

  /** The cluster for a command whose own variable is not set. */
  private Optional<RunningCluster> following(Optional<String> other, int offset) {
    Optional<RunningCluster> cluster = named(other, offset);
    if (cluster.isEmpty()
        && other
            .flatMap(DefaultCluster::first)
            .filter(it -> !local(offset, LINK_PORTS).contains(it))
            .isPresent()) {
      warn.accept(ONE_VARIABLE);
    }
    return cluster.or(() -> at(PORT));
  }

  private Optional<RunningCluster> named(Optional<String> variable, int offset) {
    return variable
        .flatMap(DefaultCluster::first)
        .flatMap(address -> running.stream().filter(it -> it.has(address, offset)).findFirst());
  }

  private Optional<RunningCluster> at(int firstPort) {
    return running.stream().filter(it -> it.port() == firstPort).findFirst();
  }

  private static String ports(List<RunningCluster> clusters) {
    return clusters.stream().map(it -> "--port " + it.port()).collect(joining(" and "));
  }

  private static Optional<HostPort> first(String addresses) {
    try {
      return Optional.of(HostPort.parse(addresses.strip().replaceAll("^http://|/$|,.*", "")));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // the command that needs the address reports it
    }
  }

  private static List<HostPort> local(int offset, int count) {
    var loopback = IpAddresses.loopbacks().getFirst(); // a machine without IPv4 has only ::1
    return IntStream.range(0, count)
        .mapToObj(i -> HostPort.of(new InetSocketAddress(loopback, PORT + offset + i)))
        .toList();
  }

  private boolean replies(HostPort node) {
    return !probe.linksKnownAt(node).isEmpty();
  }
}
