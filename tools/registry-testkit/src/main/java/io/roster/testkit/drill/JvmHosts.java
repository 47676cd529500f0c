package io.roster.testkit.drill;

import com.google.common.collect.Lists;
import io.roster.node.config.HostPort;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.internal.LocalNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Nodes {@code n1} to {@code nN}, each in its own JVM on this machine. All are seeds. */
public abstract class JvmHosts implements DrillHosts {

  private final int size;
  private final LocalNodes nodes;

  /** The nodes that have had a data directory. */
  private final Set<String> launched = ConcurrentHashMap.newKeySet();

  protected JvmHosts(int size, Path logs) {
    this.size = size;
    nodes = new LocalNodes("roster", logs);
  }

  /** The ports 100, 200, 300 and 400 above it are the host's too. */
  public abstract HostPort gossip(int number);

  /** Puts a JVM on a host. */
  protected abstract JvmLaunch onHost(int number, JvmLaunch launch);

  public Path secret() {
    return nodes.secret().path();
  }

  public Path clientSecret() {
    return nodes.clientSecret().path();
  }

  @Override
  public JvmNode start(int number, Consumer<String> lines) {
    var launch = launch(number, List.of());
    return start(number, launch.withJvmOptions(List.of(DrillModule.ENABLE)), lines);
  }

  /** Starts any JVM on a host. */
  public JvmNode start(int number, JvmLaunch launch, Consumer<String> lines) {
    return nodes.jvms().start(onHost(number, launch), lines);
  }

  /**
   * The command line of a node without an agent, with further arguments. With a quorum, the node
   * has a data directory, which it keeps in a restart.
   */
  public JvmLaunch launch(int number, List<String> more) {
    var seeds = IntStream.rangeClosed(1, size).mapToObj(host -> gossip(host).toString()).toList();
    var arguments =
        Lists.newArrayList(
            "--bind=" + gossip(number).host(),
            "--port=" + gossip(number).port(),
            "--seeds=" + String.join(",", seeds),
            "--unencrypted");
    arguments.addAll(more);
    if (more.stream().anyMatch(it -> it.startsWith("--quorum="))) {
      arguments.add("--data-dir=" + dataDirectory("n" + number));
    }
    return nodes.launch("n" + number, arguments);
  }

  private Path dataDirectory(String node) {
    Path folder = nodes.jvms().dataDirectory(node);
    try {
      if (launched.add(node)) {
        FirstStartMark.put(folder, node);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return folder;
  }

  @Override
  public void close() {
    nodes.close();
  }
}
