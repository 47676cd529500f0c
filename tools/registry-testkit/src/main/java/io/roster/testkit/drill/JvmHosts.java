package io.roster.testkit.drill;

import com.google.common.collect.Lists;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.DrillModule;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Nodes {@code n1} to {@code nN}, each in its own JVM on this machine. All are seeds. */
public abstract class JvmHosts implements DrillHosts {

  private final int size;
  private final JvmCluster jvms;
  private final Path secret;
  private final Path clientSecret;

  protected JvmHosts(int size, Path logs) {
    this.size = size;
    jvms = JvmCluster.open(logs, ReadyLine::is);
    try {
      secret = SecretFile.create(logs, "secret").path();
      clientSecret = SecretFile.create(logs, "client-secret").path();
    } catch (RuntimeException e) {
      jvms.close();
      throw e;
    }
  }

  /** The ports 100, 200, 300 and 400 above it are the host's too. */
  public abstract HostPort gossip(int number);

  /** Puts a JVM on a host. */
  protected abstract JvmLaunch onHost(int number, JvmLaunch launch);

  public Path secret() {
    return secret;
  }

  public Path clientSecret() {
    return clientSecret;
  }

  @Override
  public JvmNode start(int number, Consumer<String> lines) {
    var launch = launch(number, List.of());
    return start(number, launch.withJvmOptions(List.of(DrillModule.ENABLE)), lines);
  }

  /** Starts any JVM on a host. */
  public JvmNode start(int number, JvmLaunch launch, Consumer<String> lines) {
    return jvms.start(onHost(number, launch), lines);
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
            "--secret-file=" + secret,
            "--client-secret-file=" + clientSecret,
            "--unencrypted");
    arguments.addAll(more);
    if (more.stream().anyMatch(it -> it.startsWith("--quorum="))) {
      arguments.add("--data-dir=" + jvms.dataDirectory("n" + number));
    }
    return JvmLaunch.node("n" + number, arguments);
  }

  @Override
  public void close() {
    jvms.close();
  }
}
