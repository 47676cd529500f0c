package io.roster.testkit.cluster.internal;

import com.google.common.collect.Lists;
import io.roster.net.client.RosterClient;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.ReadyLine;
import io.roster.testkit.cluster.SecretFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * The {@code roster node} JVMs of one cluster on this machine, with its secrets. Only {@link
 * #addresses} is thread-safe.
 */
public final class LocalNodes implements AutoCloseable {
  public static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

  private final String cluster;
  private final JvmCluster jvms;
  private final SecretFile secret;
  private final SecretFile clientSecret;
  private final Map<String, JvmNode> started = new TreeMap<>();
  private final Map<String, ReadyLine> ready = new ConcurrentSkipListMap<>();

  public LocalNodes(String cluster, Path logs) {
    this(cluster, logs, logs);
  }

  public LocalNodes(String cluster, Path logs, Path secrets) {
    this.cluster = cluster;
    jvms = JvmCluster.open(logs, ReadyLine::is);
    try {
      secret = SecretFile.create(secrets, "secret");
      clientSecret = SecretFile.create(secrets, "client-secret");
    } catch (RuntimeException e) {
      jvms.close();
      throw e;
    }
  }

  /** The command line of a member, with further flags. */
  public JvmLaunch launch(String name, List<String> more) {
    var flags =
        Lists.newArrayList(
            "--secret-file=" + secret.path(), "--client-secret-file=" + clientSecret.path());
    if (more.stream().noneMatch(it -> it.startsWith("--cluster"))) {
      flags.add("--cluster=" + cluster);
    }
    flags.addAll(more);
    return JvmLaunch.node(name, flags);
  }

  /** The flags that make the ready nodes the seeds. */
  public List<String> seeds() {
    return ready.values().stream().map(it -> "--seeds=" + it.gossip()).toList();
  }

  /** Does not wait. {@code lines} receives the standard output. */
  public JvmNode start(JvmLaunch launch, Consumer<String> lines) {
    started.put(launch.name(), jvms.start(launch, lines));
    return node(launch.name());
  }

  /** Adds these nodes to {@link #addresses} once all of them are ready. */
  public void awaitReady(List<String> names) throws InterruptedException {
    var lines = new TreeMap<String, ReadyLine>();
    for (String name : names) {
      lines.put(name, ReadyLine.parse(node(name).awaitReady(READY_TIMEOUT)));
    }
    ready.putAll(lines);
  }

  public Map<String, ReadyLine> addresses() {
    return Collections.unmodifiableMap(ready);
  }

  public JvmNode node(String name) {
    return Objects.requireNonNull(started.get(name), "node " + name + " is not running");
  }

  /** The nodes that were started and not removed, even if they have exited. */
  public List<JvmNode> all() {
    return List.copyOf(started.values());
  }

  /** Forgets a node, which the caller then ends. */
  public JvmNode remove(String name) {
    JvmNode node = node(name);
    started.remove(name);
    ready.remove(name);
    return node;
  }

  /** A client in this JVM, still without addresses. */
  public RosterClient.Builder client() {
    return RosterClient.builder(cluster, clientSecret.text());
  }

  public JvmCluster jvms() {
    return jvms;
  }

  public SecretFile secret() {
    return secret;
  }

  public SecretFile clientSecret() {
    return clientSecret;
  }

  @Override
  public void close() {
    jvms.close();
  }
}
