package io.roster.node.cli.internal.console;

import com.google.gson.JsonParseException;
import io.roster.node.admin.Json;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.config.HostPort;
import io.roster.node.config.internal.IpAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A running {@code roster cluster}. Other commands find it by a file beside its logs.
 *
 * @param port its {@code --port}
 * @param controlPort where it takes faults
 */
public record RunningCluster(int port, int size, int controlPort, long pid) {

  /** Starts the name of its temporary folder. */
  public static final String FOLDER = "roster-cluster-";

  private static final String FILE = "cluster.json";
  private static final String HOST = "127.0.0.1";

  public void announceIn(Path folder) throws IOException {
    Files.writeString(folder.resolve(FILE), Json.line(this));
  }

  /** This user's clusters, by port. */
  static List<RunningCluster> allIn(Path temporary) {
    var all = new ArrayList<RunningCluster>();
    try (var folders = Files.newDirectoryStream(temporary, FOLDER + "*")) {
      folders.forEach(folder -> read(folder).ifPresent(all::add));
    } catch (IOException _) {
      // No cluster could have started there.
    }
    all.sort(Comparator.comparingInt(RunningCluster::port));
    return all;
  }

  private static Optional<RunningCluster> read(Path folder) {
    try {
      // The JVM calls a user without an account "?".
      String user = System.getProperty("user.name");
      if (!user.equals("?") && !Files.getOwner(folder).getName().equals(user)) {
        return Optional.empty();
      }
      String json = Files.readString(folder.resolve(FILE));
      return Optional.ofNullable(AdminGson.COMPACT.fromJson(json, RunningCluster.class))
          .filter(RunningCluster::isRunning);
    } catch (IOException | JsonParseException _) {
      return Optional.empty(); // it is just starting or stopping
    }
  }

  /** A cluster that has failed or was killed leaves its file behind. */
  private boolean isRunning() {
    return ProcessHandle.of(pid).isPresent()
        && !IpAddresses.refuses(
            new InetSocketAddress(InetAddress.ofLiteral(HOST), controlPort), 2_000);
  }

  /** For each node, the address that is {@code offset} above its gossip port. */
  List<HostPort> addresses(int offset) {
    return IntStream.range(0, size).mapToObj(i -> new HostPort(HOST, port + offset + i)).toList();
  }

  boolean has(HostPort address, int offset) {
    return Set.of(HOST, "localhost").contains(address.host())
        && addresses(offset).contains(new HostPort(HOST, address.port()));
  }
}
