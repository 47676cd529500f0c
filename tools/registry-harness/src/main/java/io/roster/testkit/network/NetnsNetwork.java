package io.roster.testkit.network;

import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.cluster.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;

/**
 * Hosts {@code 10.77.0.1} to {@code 10.77.0.N} on one bridge, or {@code fd77::1} and so on without
 * any IPv4. Traffic can be dropped between any two, in either direction. Needs root or a user
 * namespace. Not thread-safe.
 *
 * <p>All rules are in the bridge's own namespace, so every cut is atomic and the machine's firewall
 * does not apply. Namespaces are unnamed and cannot collide. A small process holds each one, and
 * the kernel removes it when that process exits.
 */
public final class NetnsNetwork implements AutoCloseable {

  /** Traffic from one host to another. Host numbers start at 1. */
  public record Direction(int from, int to) {}

  public static final int HOSTS_MAX = 250;

  private final ChildProcesses holders;
  private final long bridge;
  private final List<Long> hosts;
  private final boolean isIpv6;

  private NetnsNetwork(ChildProcesses holders, long bridge, List<Long> hosts, boolean isIpv6) {
    this.isIpv6 = isIpv6;
    this.holders = holders;
    this.bridge = bridge;
    this.hosts = hosts;
  }

  /** Throws {@link IllegalStateException}, with instructions, if namespaces are unavailable. */
  public static NetnsNetwork open(int hosts) {
    return open(hosts, false);
  }

  /** With {@code isIpv6}, the hosts have no IPv4 address, not even 127.0.0.1. */
  public static NetnsNetwork open(int hosts, boolean isIpv6) {
    if (hosts < 1 || hosts > HOSTS_MAX) {
      throw new IllegalArgumentException(
          "expected 1 to %d hosts, got: %d".formatted(HOSTS_MAX, hosts));
    }
    NetnsSupport.missing()
        .ifPresent(
            reason -> {
              throw new IllegalStateException(reason);
            });
    var holders = ChildProcesses.open();
    try {
      return build(holders, hosts, isIpv6);
    } catch (IOException e) {
      holders.close();
      throw new UncheckedIOException("cannot create network namespaces: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      holders.close();
      throw e;
    }
  }

  private static NetnsNetwork build(ChildProcesses holders, int count, boolean isIpv6)
      throws IOException {
    var bridge = hold(holders, NetnsSupport.unshareFirst());
    var unshare = new ArrayList<>(NetnsSupport.enter(bridge));
    unshare.addAll(List.of(NetnsSupport.tool("unshare"), "--net", "--"));
    var hosts = new ArrayList<Long>();
    for (int host = 1; host <= count; host++) {
      hosts.add(hold(holders, unshare));
    }
    var network = new NetnsNetwork(holders, bridge, List.copyOf(hosts), isIpv6);
    network.wire();
    network.cut(List.of());
    return network;
  }

  /*
   * The holder prints a line once it is in its namespace, and exits when its input closes.
   */
  private static long hold(ChildProcesses holders, List<String> enter) throws IOException {
    var command = new ArrayList<>(enter);
    command.addAll(List.of("sh", "-c", "trap '' INT; echo in; exec cat"));
    var builder = new ProcessBuilder(command);
    builder.redirectErrorStream(true);
    var holder = holders.start(builder);
    var output = holder.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"in".equals(output)) {
      throw new IOException("expected a namespace from " + enter + ", got: " + output);
    }
    return holder.pid();
  }

  private void wire() throws IOException {
    var ip = new StringBuilder("link add br0 type bridge mcast_snooping 0\nlink set br0 up\n");
    for (int host = 1; host <= hosts.size(); host++) {
      ip.append(
          """
          link add v%1$d type veth peer name e0 netns %2$d
          link set v%1$d master br0 up
          """
              .formatted(host, hosts.get(host - 1)));
    }
    run(place(bridge), List.of(NetnsSupport.tool("ip"), "-batch", "-"), ip.toString());
    for (int host = 1; host <= hosts.size(); host++) {
      ip(host, "link set e0 up\nlink set lo up");
      // Without nodad, the address could not be bound for the first seconds.
      var commands =
          isIpv6
              ? "addr add %s/64 dev e0 nodad\naddr del 127.0.0.1/8 dev lo"
              : "addr add %s/24 dev e0";
      ip(host, commands.formatted(address(host)));
    }
  }

  /** Runs commands of {@code ip} on a host, one per line. */
  void ip(int host, String commands) {
    run(place(host), List.of(NetnsSupport.tool("ip"), "-batch", "-"), commands + "\n");
  }

  public int size() {
    return hosts.size();
  }

  public String address(int host) {
    return (isIpv6 ? "fd77::" : "10.77.0.") + checked(host);
  }

  public Place place(int host) {
    return place(holder(host));
  }

  /** The process ID that identifies the host's namespace. */
  long holder(int host) {
    return hosts.get(checked(host) - 1);
  }

  /** Drops all traffic in these directions. Replaces the previous cut. */
  public void cut(Collection<Direction> directions) {
    drop(directions, List.of(""));
  }

  /** Drops this share of the packets in these directions, at random. Replaces the previous cut. */
  public void lose(Collection<Direction> directions, int percent) {
    drop(directions, List.of("numgen random mod 100 < " + percent + " "));
  }

  /** Drops TCP traffic of one port in these directions. Replaces the previous cut. */
  public void cutPort(Collection<Direction> directions, int port) {
    drop(
        directions,
        List.of(
            "meta l4proto tcp tcp dport " + port + " ",
            "meta l4proto tcp tcp sport " + port + " "));
  }

  private void drop(Collection<Direction> directions, List<String> packets) {
    var rules = new StringJoiner("\n");
    for (var way : directions) {
      for (var packet : packets) {
        rules.add("iifname \"v%d\" oifname \"v%d\" %sdrop".formatted(way.from(), way.to(), packet));
      }
    }
    /*
     * Declaring the table first lets the transaction delete it whether or not it existed.
     */
    run(
        place(bridge),
        List.of(NetnsSupport.tool("nft"), "-f", "-"),
        """
        table bridge roster {}
        delete table bridge roster
        table bridge roster {
          chain cut {
            type filter hook forward priority 0; policy accept;
            %s
          }
        }
        """
            .formatted(rules));
  }

  public void split(List<? extends Collection<Integer>> sides) {
    cut(directions(sides));
  }

  public void heal() {
    cut(List.of());
  }

  /** All directions between hosts of different sides. */
  public static List<Direction> directions(List<? extends Collection<Integer>> sides) {
    var directions = new ArrayList<Direction>();
    for (var side : sides) {
      for (var other : sides) {
        if (Collections.disjoint(side, other)) {
          side.forEach(from -> other.forEach(to -> directions.add(new Direction(from, to))));
        }
      }
    }
    return List.copyOf(directions);
  }

  @Override
  public void close() {
    holders.close();
  }

  private int checked(int host) {
    if (host < 1 || host > hosts.size()) {
      throw new IllegalArgumentException(
          "expected a host from 1 to %d, got: %d".formatted(hosts.size(), host));
    }
    return host;
  }

  private static Place place(long holder) {
    return new Place(NetnsSupport.enter(holder));
  }

  static void run(Place place, List<String> command, String input) {
    try {
      var builder = new ProcessBuilder(place.command(command));
      builder.redirectErrorStream(true);
      var process = builder.start();
      try (var stdin = process.outputWriter(StandardCharsets.UTF_8)) {
        stdin.write(input);
      }
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException("%s: failed: %s".formatted(command, output.strip()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(command + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(command + ": interrupted", e);
    }
  }
}
