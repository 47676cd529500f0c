package io.roster.testkit.drill.internal;

import com.google.common.collect.Lists;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.internal.LocalNodes;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.NodeReplies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * What the drills of leases share: nodes whose clients may own any name, and a JVM of users on the
 * host after the last node. Not thread-safe.
 */
public final class LeaseStage {
  private static final Duration TIMEOUT = LocalNodes.READY_TIMEOUT;

  /** The result of a drill. Its record components are JSON keys. */
  public interface Verdict {
    boolean isPass();

    String summary();

    default JsonObject figures() {
      return new Gson().toJsonTree(this).getAsJsonObject();
    }

    default String toJson() {
      JsonObject json = figures();
      json.addProperty("verdict", isPass() ? "pass" : "fail");
      return json.toString();
    }
  }

  private final JvmHosts hosts;
  private final int voters;
  private final IntFunction<List<String>> flags;
  private final List<String> jvmOptions;
  private final NodeReplies replies = new NodeReplies();
  private final Map<Integer, JvmNode> nodes = new TreeMap<>();

  /**
   * The caller closes {@code hosts}.
   *
   * @param voters how many nodes vote, from the first one on; zero without a quorum
   * @param flags further flags for the node with a number
   */
  public LeaseStage(
      JvmHosts hosts, int voters, IntFunction<List<String>> flags, List<String> jvmOptions) {
    this.hosts = hosts;
    this.voters = voters;
    this.flags = flags;
    this.jvmOptions = jvmOptions;
  }

  /** Starts the nodes from 1 to {@code count}, and waits until they are ready. */
  public void start(int count) throws InterruptedException {
    for (JvmNode node : IntStream.rangeClosed(1, count).mapToObj(this::launch).toList()) {
      node.awaitReady(TIMEOUT);
    }
  }

  public void restart(int number) throws InterruptedException {
    launch(number).awaitReady(TIMEOUT);
  }

  private JvmNode launch(int number) {
    var all = new ArrayList<>(flags.apply(number));
    all.add("--client-owns=*");
    if (voters > 0) {
      all.add("--quorum=" + NetnsHosts.firstNames(voters));
    }
    var launch = hosts.launch(number, all).withJvmOptions(jvmOptions);
    nodes.put(number, hosts.start(number, launch, replies::onOutput));
    return node(number);
  }

  public List<Integer> numbers() {
    return List.copyOf(nodes.keySet());
  }

  /** Throws if the node has exited. */
  public JvmNode node(int number) {
    JvmNode node = Objects.requireNonNull(nodes.get(number));
    node.requireAlive();
    return node;
  }

  public void pause(int number, Duration time) throws InterruptedException {
    node(number).pause();
    Thread.sleep(time);
    node(number).resume();
  }

  /** Returns the members with the oldest first. The nodes need the drill's module. */
  public List<String> awaitHazelcast() throws InterruptedException {
    return replies.awaitHazelcast(nodes.values(), TIMEOUT);
  }

  /**
   * Starts the users, and waits for their reply to {@code open}.
   *
   * @param main gets the file of the client secret, {@code more}, and the gossip addresses of
   *     {@code reached}
   */
  public JvmNode startUsers(String name, Class<?> main, List<Integer> reached, String... more)
      throws InterruptedException {
    var arguments = new ArrayList<>(Lists.asList(hosts.clientSecret().toString(), more));
    reached.forEach(node -> arguments.add(hosts.gossip(node).toString()));
    var launch =
        JvmLaunch.of(name, main.getName(), arguments)
            .withSmallJvm(256)
            .withJvmOptions(List.of(JvmLaunch.NODE_LOGGING));
    JvmNode users = hosts.start(nodes.size() + 1, launch, replies::onOutput);
    var _ = ask(users, "open");
    return users;
  }

  /** Does not wait for the reply. */
  public NodeReplies.Question send(JvmNode jvm, String verb, Object... words) {
    return replies.ask(jvm, verb, words);
  }

  public AgentLine ask(JvmNode jvm, String verb) throws InterruptedException {
    try {
      return send(jvm, verb).await(TIMEOUT, jvm.name());
    } catch (IllegalStateException e) {
      throw new IllegalStateException(e.getMessage() + "\n" + jvm.logTail(), e);
    }
  }

  /** A client that enters through the node with this gossip address. */
  public static RosterClient.Builder client(HostPort gossip, String secret) {
    return RosterClient.builder("roster", secret).address(gossip.host(), gossip.port() + 100);
  }
}
