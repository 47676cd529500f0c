package io.roster.junit;

import io.roster.node.config.NodeOptions;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Changes a {@link TestCluster} while messages are under way, and does not let it settle. Its own
 * methods do neither, so this class reaches into it.
 */
public final class AbruptFaults {
  private final TestCluster cluster;
  private final Topology topology;
  private final ClusterLoop loop;
  private final IdleWait idle;

  public AbruptFaults(TestCluster cluster) {
    this.cluster = cluster;
    topology = field("topology", Topology.class);
    loop = field("loop", ClusterLoop.class);
    idle = field("idle", IdleWait.class);
  }

  public void split(List<String> nodes) {
    topology.split(nodes.stream().map(cluster::find).toList());
  }

  public void heal() {
    topology.heal();
  }

  public void pause(String node) {
    topology.pause(cluster.find(node));
  }

  public void resume(String node) {
    topology.resume(cluster.find(node));
  }

  /** The nodes stop together, and keep their disks. */
  public void kill(List<String> nodes) {
    List<TestNode> victims = nodes.stream().map(cluster::find).toList();
    victims.forEach(it -> it.inbox.close());
    victims.forEach(it -> call("remove", it, TestNode.State.KILLED));
  }

  public void eraseDisks() {
    cluster.disks.clear();
  }

  public void start(List<NodeOptions> nodes) {
    call("startNodes", nodes);
  }

  /** Equal for the nodes that reach each other. */
  public Object sideOf(String node) {
    return cluster.find(node).stores.side;
  }

  /** Runs a task that does not block, by the clock of the protocols. */
  public void after(Duration delay, Runnable task) {
    var _ = loop.protocolTime.after(delay, () -> loop.execute(task));
  }

  public void skip(Duration duration) {
    cluster.skip(duration);
  }

  /** On a slow machine, a cluster can mistake a burst of work for steady traffic, and not wait. */
  public void settle() {
    do {
      cluster.settle();
    } while (idle.hasTraffic());
  }

  private <T> T field(String name, Class<T> type) {
    try {
      Field field = TestCluster.class.getDeclaredField(name);
      field.setAccessible(true);
      return type.cast(field.get(cluster));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }

  private void call(String name, Object... arguments) {
    Method method =
        Stream.of(TestCluster.class.getDeclaredMethods())
            .filter(it -> it.getName().equals(name))
            .findAny()
            .orElseThrow();
    try {
      method.setAccessible(true);
      method.invoke(cluster, arguments);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }
}
