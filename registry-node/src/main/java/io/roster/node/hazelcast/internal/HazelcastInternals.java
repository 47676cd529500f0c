package io.roster.node.hazelcast.internal;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.MembersViewMetadata;
import com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp;
import com.hazelcast.internal.cluster.impl.operations.HeartbeatOp;
import com.hazelcast.internal.networking.nio.NioNetworking;
import com.hazelcast.internal.networking.nio.NioThread;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.operation.HasOngoingMigration;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.tcp.TcpServer;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.executionservice.impl.ExecutionServiceImpl;
import com.hazelcast.spi.impl.operationservice.Operation;
import com.hazelcast.spi.impl.operationservice.impl.Invocation;
import com.hazelcast.spi.impl.operationservice.impl.InvocationFuture;
import io.roster.node.hazelcast.internal.detour.DetourNetworking;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Access to the internal API of Hazelcast 5.7.0. Identifies members by node id, because their UUIDs
 * change with every merge.
 *
 * <p>{@code HazelcastSplitIT} and {@code HazelcastWritesIT} fail if another version behaves
 * differently.
 */
public record HazelcastInternals(HazelcastInstance instance) {

  private static final Pattern NODE =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}#[1-9][0-9]{0,17}");

  /** About a second, for a member that is just joining. */
  private static final int PING_TRIES = 20;

  /** One and a half heartbeat intervals. */
  private static final long MISSED_HEARTBEAT_MILLIS = 3_000;

  public static Optional<HazelcastInternals> ifRunning(@Nullable HazelcastInstance instance) {
    return Optional.ofNullable(instance)
        .filter(member -> member.getLifecycleService().isRunning())
        .map(HazelcastInternals::new);
  }

  /** The node ids of the members, oldest first. */
  public List<String> members() {
    return instance.getCluster().getMembers().stream()
        .map(HazelcastInternals::attribute)
        .filter(HazelcastInternals::isNode)
        .toList();
  }

  public int size() {
    return node().getClusterService().getSize();
  }

  /** Whether the cluster has assigned its partitions. Asking does not make it do so. */
  public boolean hasPartitions() {
    return node().getPartitionService().isPartitionAssignmentDone();
  }

  /** The nodes whose members have missed a heartbeat. */
  public List<String> silentMembers() {
    var cluster = node().getClusterService();
    long since = cluster.getClusterTime() - MISSED_HEARTBEAT_MILLIS;
    return instance.getCluster().getMembers().stream()
        .filter(member -> !member.localMember())
        .filter(member -> cluster.getClusterHeartbeatManager().getLastHeartbeatTime(member) < since)
        .map(HazelcastInternals::attribute)
        .filter(HazelcastInternals::isNode)
        .toList();
  }

  public List<String> foreignMembers() {
    return instance.getCluster().getMembers().stream()
        .filter(member -> !isNode(attribute(member)))
        .map(Member::getAddress)
        .map(at -> (at.isIPv6() ? "[" + at.getHost() + "]" : at.getHost()) + ":" + at.getPort())
        .sorted()
        .toList();
  }

  /** Validates a member attribute, which a foreign program can set to any text. */
  public static boolean isNode(String attribute) {
    return NODE.matcher(attribute).matches();
  }

  private static String attribute(Member member) {
    return Objects.requireNonNullElse(member.getAttribute(MemberAttributes.NODE), "");
  }

  /**
   * Cancels a 10 Hz task for map loaders and the management center. A node uses neither, and the
   * task causes most of Hazelcast's idle load.
   */
  public void cancelPolling() {
    scheduler().getQueue().stream()
        .filter(task -> task.toString().contains("CompletableFutureTask"))
        .forEach(task -> ((Future<?>) task).cancel(false));
  }

  public ScheduledThreadPoolExecutor scheduler() {
    return ((ExecutionServiceImpl) engine().getExecutionService()).getScheduledExecutorService();
  }

  /** A number that changes whenever other members get replicas of the partition. */
  int version(int partition) {
    try {
      return node().getPartitionService().getPartition(partition).version();
    } catch (HazelcastInstanceNotActiveException e) {
      return -1; // an exception would leave the partition's queue blocked
    }
  }

  public int partition(String key) {
    return engine().getPartitionService().getPartitionId(key);
  }

  public <T> InvocationFuture<T> invoke(String service, Operation operation, int partition) {
    InvocationFuture<T> future =
        engine()
            .getOperationService()
            .createInvocationBuilder(service, operation, partition)
            .setAsync() // allows calls from Hazelcast's own threads
            .invoke();
    if (Thread.currentThread() instanceof NioThread) {
      wakeWriters();
    }
    return future;
  }

  /**
   * Succeeds only if the other member counts this one as a member. Any cheap operation would do.
   */
  public CompletableFuture<Boolean> ping(Address member) {
    var operation = new HasOngoingMigration();
    var done = new CompletableFuture<Boolean>();
    var _ =
        engine()
            .getOperationService()
            .createInvocationBuilder(operation.getServiceName(), operation, member)
            .setTryCount(PING_TRIES)
            .setAsync()
            .invoke()
            .handleAsync(
                (_, failure) ->
                    failure == null ? done.complete(true) : done.completeExceptionally(failure),
                Runnable::run);
    if (Thread.currentThread() instanceof NioThread) {
      wakeWriters();
    }
    return done;
  }

  /**
   * Passes on a result once another member has taken part, which the owner or the backup normally
   * has. A master that the others have dropped removes them one by one. Meanwhile it still lists a
   * majority, but writes some partitions without a backup.
   */
  <T> CompletionStage<T> witnessed(int partition, T result) {
    var cluster = node().getClusterService();
    var replicas = node().getPartitionService().getPartition(partition, false);
    Address backup = replicas.getReplicaAddress(1);
    if (cluster.getSize() == 1
        || !replicas.isLocal()
        || (backup != null && cluster.getMember(backup) != null)) {
      return CompletableFuture.completedFuture(result);
    }
    return cluster.getMembers().stream()
        .filter(member -> !member.localMember())
        .findFirst()
        .map(other -> ping(other.getAddress()).thenApply(_ -> result))
        .orElseGet(() -> CompletableFuture.completedFuture(result));
  }

  /**
   * The thread that reads a response also sends the next batch. If that write leaves work for the
   * output thread, Hazelcast takes the one I/O thread for the other and wakes nobody, so the whole
   * connection would stall for up to a second.
   */
  private void wakeWriters() {
    if (node().getServer() instanceof TcpServer server
        && DetourNetworking.unwrap(server.getNetworking()) instanceof NioNetworking networking) {
      NioThread[] writers = networking.getOutputThreads(); // null once the member has stopped
      if (writers != null) {
        for (NioThread writer : writers) {
          writer.getSelector().wakeup();
        }
      }
    }
  }

  /**
   * Ends a pause of three seconds that Hazelcast makes when a member fails during a migration.
   * Meanwhile it would not promote the backups of that member's partitions.
   */
  void resumeMigration() {
    node().getPartitionService().resumeMigration();
  }

  /** Reports the address of each connection that opens or closes. The actions must not block. */
  public void onConnections(Consumer<Address> opened, Consumer<Address> closed) {
    node()
        .getServer()
        .addConnectionListener(
            new ConnectionListener<>() {
              @Override
              public void connectionAdded(ServerConnection connection) {
                opened.accept(connection.getRemoteAddress());
              }

              @Override
              public void connectionRemoved(ServerConnection connection) {
                closed.accept(connection.getRemoteAddress());
              }
            });
  }

  /** The node id of the member at this address, if there is one. */
  public Optional<String> nodeAt(Address address) {
    return Optional.ofNullable(node().getClusterService().getMember(address))
        .map(HazelcastInternals::attribute);
  }

  /** Whether this member has joined, and no merge has begun to freeze its cluster. */
  public boolean isActive() {
    var cluster = node().getClusterService();
    return cluster.isJoined() && cluster.getClusterState() == ClusterState.ACTIVE;
  }

  /** Stops a new master from waiting five seconds for a reply that a closed connection has lost. */
  void abandonClaim(Address member) {
    var operations = engine().getOperationService();
    for (Invocation<?> invocation : operations.getInvocationRegistry()) {
      if (invocation.op instanceof FetchMembersViewOp
          && member.equals(invocation.getTargetAddress())) {
        operations.onEndpointLeft(member);
      }
    }
  }

  /**
   * Sends heartbeats to the selected nodes, even if they are suspected. Members that have removed
   * this one say so, which allows an earlier merge.
   */
  public void heartbeat(Predicate<String> nodes) {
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
        var heartbeat =
            new HeartbeatOp(view, member.getUuid(), cluster.getClusterTime(), List.of());
        engine().getOperationService().send(heartbeat, member.getAddress());
      }
    }
  }

  /** Repeats the join request. Returns false if this member has already joined. */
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
  public void connect(Collection<InetSocketAddress> others) {
    var connections = node().getServer().getConnectionManager(EndpointQualifier.MEMBER);
    others.forEach(other -> connections.getOrConnect(new Address(other), true));
  }

  boolean hasReceived(String node, Duration silence) {
    long since = System.currentTimeMillis() - silence.toMillis();
    return connections(node).stream().anyMatch(one -> one.lastReadTimeMillis() >= since);
  }

  /**
   * Closes connections that are older than the silence. TCP's backoff could stall them for as long
   * again.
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

  /** Throws {@link IllegalStateException} if a member's release is too old for this one. */
  public void requireNoOldMember() {
    for (Member member : instance.getCluster().getMembers()) {
      Optional<String> refusal = MemberAttributes.refusal(member.getAttributes());
      if (refusal.isPresent()) {
        throw new IllegalStateException(
            "cannot join the member at " + member.getAddress() + ": " + refusal.get());
      }
    }
  }

  public Node node() {
    return ((HazelcastInstanceProxy) instance).getOriginal().node;
  }

  private NodeEngineImpl engine() {
    return node().getNodeEngine();
  }

  /**
   * Reports dead nodes, oldest last: the next master takes over once it suspects all older members,
   * and then waits for those that it does not suspect.
   */
  public void suspect(Collection<String> nodes) {
    var cluster = node().getClusterService();
    for (var member : List.copyOf(instance.getCluster().getMembers()).reversed()) {
      var node = member.getAttribute(MemberAttributes.NODE);
      if (!member.localMember() && node != null && nodes.contains(node)) {
        cluster.suspectMember(member, "node " + node + " is gone or set aside", true);
      }
    }
  }

  /** Looks for another cluster and merges into it. Blocks until the merge is complete. */
  public void searchOthers() {
    var node = node();
    var cluster = node.getClusterService();
    // The conditions of Hazelcast's own timer, except for a running join, which is not visible
    // here. A join changes the member list version, which aborts the merge.
    if (cluster.isJoined()
        && cluster.isMaster()
        && node.isRunning()
        && cluster.getClusterState().isJoinAllowed()
        // During a migration, a merge would fail after a second.
        && !node.getPartitionService().hasOnGoingMigrationLocal()) {
      node.getJoiner().searchForOtherClusters();
    }
  }
}
