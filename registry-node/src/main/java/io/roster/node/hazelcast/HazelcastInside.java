package io.roster.node.hazelcast;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.MembersViewMetadata;
import com.hazelcast.internal.cluster.impl.operations.HeartbeatOp;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.serialization.Data;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.map.impl.MapEntries;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.operation.MultipleEntryOperation;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import com.hazelcast.spi.impl.operationservice.impl.InvocationFuture;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Every use of Hazelcast's internal API, for version 5.7.0: gossip's verdicts pushed into its
 * member list, its search for a cluster to merge with, its member list by our own names, and a
 * timer that nothing here needs. Hazelcast's own member ids change with every merge and stay in
 * here.
 */
final class HazelcastInside {

  private static final Pattern NODE =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}#[1-9][0-9]{0,17}");

  /** One and a half heartbeat intervals. */
  private static final long MISSED_HEARTBEAT_MILLIS = 3_000;

  private final HazelcastInstance instance;

  HazelcastInside(HazelcastInstance instance) {
    this.instance = instance;
  }

  /** The nodes that Hazelcast counts as members, by the text of their ids, the oldest first. */
  List<String> members() {
    return instance.getCluster().getMembers().stream()
        .map(HazelcastInside::attribute)
        .filter(HazelcastInside::isNode)
        .toList();
  }

  /** The nodes whose members have missed a heartbeat. */
  List<String> silentMembers() {
    var cluster = node().getClusterService();
    long since = cluster.getClusterTime() - MISSED_HEARTBEAT_MILLIS;
    return instance.getCluster().getMembers().stream()
        .filter(member -> !member.localMember())
        .filter(member -> cluster.getClusterHeartbeatManager().getLastHeartbeatTime(member) < since)
        .map(HazelcastInside::attribute)
        .filter(HazelcastInside::isNode)
        .toList();
  }

  /** The addresses of the members that belong to no node. */
  List<String> foreignMembers() {
    return instance.getCluster().getMembers().stream()
        .filter(member -> !isNode(attribute(member)))
        .map(member -> member.getAddress().getHost() + ":" + member.getAddress().getPort())
        .sorted()
        .toList();
  }

  /** Whether a member's attribute is the text of a node's id. Any program can send any text. */
  static boolean isNode(String attribute) {
    return NODE.matcher(attribute).matches();
  }

  private static String attribute(Member member) {
    return Objects.requireNonNullElse(member.getAttribute(HazelcastConfigs.NODE_ATTRIBUTE), "");
  }

  /**
   * Cancels a task that Hazelcast runs ten times a second for map loaders and its management
   * center, neither of which a node has: its wake-ups cost more than all others of Hazelcast.
   */
  void cancelPolling() {
    scheduler().getQueue().stream()
        .filter(task -> task.toString().contains("CompletableFutureTask"))
        .forEach(task -> ((Future<?>) task).cancel(false));
  }

  /** What Hazelcast runs at intervals. */
  ScheduledThreadPoolExecutor scheduler() {
    return ((ExecutionServiceImpl) engine().getExecutionService()).getScheduledExecutorService();
  }

  /** A number that changes whenever other members get replicas of the partition. */
  int version(int partition) {
    return node().getPartitionService().getPartition(partition).version();
  }

  /** The partition of an entry. */
  int partition(String key) {
    return engine().getPartitionService().getPartitionId(key);
  }

  /**
   * Runs a batch on entries of one partition, in one message to each replica. Hazelcast's own way
   * for several keys sends one more message to each member and is about ten times slower.
   *
   * @return the answers by key
   */
  CompletionStage<Map<String, byte[]>> run(String map, int partition, Batch<?, ?, ?> batch) {
    var engine = engine();
    var serialization = engine.getSerializationService();
    Set<Data> keys = HashSet.newHashSet(batch.keys().size());
    batch.keys().forEach(key -> keys.add(serialization.toData(key)));
    // Names must work during an upgrade, if without the wait for their backup.
    var operation =
        batch.getClassId() == Serializables.NAME_BATCH && hasEarlierMembers()
            ? new MultipleEntryOperation(map, keys, batch)
            : new ReplicatedBatch(map, keys, batch);
    InvocationFuture<MapEntries> future =
        engine
            .getOperationService()
            .createInvocationBuilder(MapService.SERVICE_NAME, operation, partition)
            .setAsync() // else Hazelcast's own threads must not call this
            .invoke();
    return future.thenApplyAsync(
        entries -> {
          Map<String, byte[]> answers = new HashMap<>();
          entries.putAllToMap(serialization, answers);
          return answers;
        },
        Runnable::run);
  }

  /**
   * Ends a pause of three seconds that Hazelcast makes when a member fails during a migration.
   * Meanwhile it would not promote the backups of that member's partitions.
   */
  void resumeMigration() {
    node().getPartitionService().resumeMigration();
  }

  /** Has {@code action} run whenever a connection to another member ends; it must not block. */
  void onConnectionLost(Runnable action) {
    node()
        .getServer()
        .addConnectionListener(
            new ConnectionListener<>() {
              @Override
              public void connectionAdded(ServerConnection connection) {}

              @Override
              public void connectionRemoved(ServerConnection connection) {
                action.run();
              }
            });
  }

  /**
   * Tells the other members that this one lives. Those that have removed it say so: it would hear
   * that up to a second later, at its next regular heartbeat, and could not merge before.
   */
  void beat() {
    beat(_ -> true);
  }

  /** Sends a heartbeat to the members of the chosen nodes, also if this member suspects them. */
  void beat(Predicate<String> nodes) {
    var node = node();
    var cluster = node.getClusterService();
    var view =
        new MembersViewMetadata(
            node.getThisAddress(),
            node.getThisUuid(),
            cluster.getMasterAddress(),
            cluster.getMemberListVersion());
    for (var member : instance.getCluster().getMembers()) {
      if (!member.localMember() && nodes.test(attribute(member))) {
        var beat = new HeartbeatOp(view, member.getUuid(), cluster.getClusterTime(), List.of());
        engine().getOperationService().send(beat, member.getAddress());
      }
    }
  }

  /**
   * While this member is between two clusters, asks the one that {@code others} belong to again.
   *
   * @return whether it was between two
   */
  boolean askToJoin(Collection<InetSocketAddress> others) {
    var cluster = node().getClusterService();
    if (cluster.isJoined()) {
      return false;
    }
    for (var other : others) {
      cluster.getClusterJoinManager().sendJoinRequest(new Address(other));
    }
    return true;
  }

  /**
   * Opens the connections that are missing. A search for other clusters tries only once in five
   * seconds.
   */
  void connect(Collection<InetSocketAddress> others) {
    var connections = node().getServer().getConnectionManager(EndpointQualifier.MEMBER);
    others.forEach(other -> connections.getOrConnect(new Address(other), true));
  }

  /** Whether anything has come from {@code node} for less than {@code silence}. */
  boolean hasHeard(String node, Duration silence) {
    long since = System.currentTimeMillis() - silence.toMillis();
    return connections(node).stream().anyMatch(one -> one.lastReadTimeMillis() >= since);
  }

  /**
   * Replaces the connections to {@code node}, which was silent for {@code silence} and is not any
   * more. TCP repeats lost packets at growing intervals: it may wait for as long again.
   */
  void replaceConnections(String node, Duration silence) {
    long since = System.currentTimeMillis() - silence.toMillis();
    for (var connection : connections(node)) {
      if (connection.getStartTime() < since) {
        connection.close("silent for " + silence.toMillis() + " ms", null);
      }
    }
  }

  private List<ServerConnection> connections(String node) {
    var addresses =
        instance.getCluster().getMembers().stream()
            .filter(member -> node.equals(attribute(member)))
            .map(Member::getAddress)
            .toList();
    return node().getServer().getConnections().stream()
        .filter(connection -> addresses.contains(connection.getRemoteAddress()))
        .toList();
  }

  private boolean hasEarlierMembers() {
    return instance.getCluster().getMembers().stream()
        .anyMatch(member -> member.getAttribute(HazelcastConfigs.REPLICATES_ATTRIBUTE) == null);
  }

  private Node node() {
    return ((HazelcastInstanceProxy) instance).getOriginal().node;
  }

  private NodeEngineImpl engine() {
    return node().getNodeEngine();
  }

  /**
   * Tells Hazelcast that gossip has given up on {@code nodes}: it need not wait for heartbeats. The
   * next master takes over once it suspects all older members, and then waits for those that it
   * does not suspect; so the oldest come last.
   */
  void suspect(Collection<String> nodes) {
    var cluster = node().getClusterService();
    for (var member : List.copyOf(instance.getCluster().getMembers()).reversed()) {
      var node = member.getAttribute(HazelcastConfigs.NODE_ATTRIBUTE);
      if (!member.localMember() && node != null && nodes.contains(node)) {
        cluster.suspectMember(member, "gossip says that node " + node + " is gone", true);
      }
    }
  }

  /**
   * Looks among the addresses that discovery gives for another cluster, and has this one merge into
   * it if it is the one to give way. Does nothing on a member that is not the master of its
   * cluster, or while a merge runs. Returns when the merge is over, so it may take long; not to be
   * called by two threads at once.
   */
  void searchOthers() {
    var node = node();
    var cluster = node.getClusterService();
    // As Hazelcast's own timer, but for whether somebody is joining, which cannot be seen from
    // here: a
    // join raises the version of the member list, and a merge whose version has passed is given up.
    if (cluster.isJoined()
        && cluster.isMaster()
        && node.isRunning()
        && cluster.getClusterState().isJoinAllowed()
        // It cannot merge meanwhile, and finds out only after a second.
        && !node.getPartitionService().hasOnGoingMigrationLocal()) {
      node.getJoiner().searchForOtherClusters();
    }
  }
}
