package io.roster.node.fleet.internal.upgrade;

import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.record.RecordStore.Progress;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreDemand;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredTable;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NamesOptions;
import io.roster.worker.WorkerType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When one new node decides to run shards. {@code RollingUpgradeIT} has real old nodes. */
@SuppressWarnings("deprecation") // the shortcuts of LoopbackNetwork must keep working
class UpgradeTest {
  private static final NodeId SELF = new NodeId(new NodeName("new"), 2);
  private static final NodeId OLD = new NodeId(new NodeName("old"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("peer"), 3);
  private static final ProcessName ID = new ProcessName("cart/ada");

  private final LoopbackNetwork network = new LoopbackNetwork();
  private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final Gossip gossip = new Gossip();
  private final FakeOldStore old = new FakeOldStore();
  private final FakeHost host = new FakeHost();
  private final AtomicBoolean refusesOld = new AtomicBoolean();
  private final Upgrade upgrade =
      new Upgrade(
          new Upgrade.Setup(
              () -> Optional.of(old), StoreDemand.NONE, gossip, () -> refusesOld.set(true), false),
          host);

  @AfterEach
  void stop() {
    upgrade.close(new CallFailure.NotSent("closed"));
    host.names.close();
    system.close();
    network.close();
  }

  @Test
  void a_cluster_without_old_nodes_runs_at_once_and_refuses_them() {
    upgrade.start();

    awaitSwitch();
    assertThat(old.marker).hasValue(Progress.FRESH);
    assertThat(refusesOld).isTrue();
  }

  @Test
  void a_node_that_began_alone_stops_when_it_meets_an_old_cluster() {
    upgrade.start();
    awaitSwitch();

    gossip.set(OLD, MemberState.ALIVE);

    assertThat(host.refusal).succeedsWithin(Duration.ofMinutes(1)).asString().contains("node old");
  }

  @ParameterizedTest
  @EnumSource(names = {"ALIVE", "SUSPECT", "DEAD"})
  void only_an_old_node_that_has_left_lets_the_conversion_begin(MemberState state) {
    follow(state, List.of());
    awaitPolls();
    assertThat(old.marker).hasValue(Progress.WAITING);
    assertThat(upgrade.isStoreHeld()).isTrue();
    assertThat(refusesOld).isFalse();

    gossip.set(OLD, MemberState.LEFT);

    awaitSwitch();
    assertThat(old.marker).hasValue(Progress.DONE);
    await().until(() -> old.names().isEmpty());
  }

  @Test
  void a_node_that_starts_during_a_conversion_waits_for_its_end() {
    old.marker.set(Progress.CONVERTING);
    old.isOldest = false;
    upgrade.start();
    awaitPolls();
    assertThat(upgrade.isActive()).isTrue();

    old.marker.set(Progress.DONE);

    awaitSwitch();
  }

  @Test
  void a_state_that_a_failed_node_may_have_is_lost_only_if_an_operator_says_so() throws Exception {
    gossip.set(new NodeId(new NodeName("cut-off"), 1), MemberState.DEAD);
    follow(
        MemberState.LEFT,
        List.of(
            new DesiredWorker(
                ID, 1, DesiredWorker.Status.STARTED, OLD.name(), "cart", ByteString.EMPTY, 0)));
    await().until(upgrade::describe, text -> text.contains("roster finish-upgrade"));
    assertThat(host.adopted).noneMatch(worker -> worker.name().equals(ID));

    upgrade.finish();

    awaitSwitch();
    assertThat(host.adopted)
        .filteredOn(worker -> worker.name().equals(ID))
        .extracting(Imported::state)
        .containsExactly(Optional.of(Row.LOST_STATE));
  }

  @Test
  void a_start_that_the_old_nodes_cannot_take_goes_to_the_shards_after_the_conversion() {
    var start =
        new FleetRequest.Start(
            new ProcessName("till"), "till", state("args"), new CompletableFuture<>());
    follow(MemberState.DEAD, List.of());
    assertThat(upgrade.offer(start)).isTrue();
    awaitPolls();
    assertThat(host.performed).isEmpty();

    upgrade.finish();

    awaitSwitch();
    assertThat(host.performed).containsExactly(start);
    assertThat(upgrade.offer(start)).isFalse();
  }

  /** Starts with the list of another new node, and one record. */
  private void follow(MemberState ofOldNode, List<DesiredWorker> entries) {
    gossip.set(OLD, ofOldNode);
    old.put(WorkerRecord.blank(new ProcessName("cart/bob"), 1, epoch(1)));
    var table = new DesiredTable();
    entries.forEach(entry -> table.join(entry, 0));
    var _ = network.join(PEER);
    network.linkAll();
    upgrade.onMessage(PEER, new DesiredMessage.Update(entries));
    upgrade.onMessage(PEER, new DesiredMessage.Digest(table.sums()));
    upgrade.start();
    await().until(upgrade::isReady);
  }

  /** A decision takes fewer. */
  private void awaitPolls() {
    int before = old.polls.get();
    await().until(() -> old.polls.get() >= before + 6 || !upgrade.isActive());
  }

  private void awaitSwitch() {
    await().until(() -> !upgrade.isActive());
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
  }

  private static final class Gossip implements Membership {
    private final Map<NodeName, Member> members = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    Gossip() {
      set(SELF, MemberState.ALIVE);
    }

    synchronized void set(NodeId node, MemberState state) {
      var protocols =
          new ProtocolVersions(
              1, node.equals(OLD) ? 2 : ClusterFeature.SHARDED_MEMORY_STORE.since());
      var metadata = NodeMetadata.PLAIN.withArbiterReady(true).withProtocols(protocols);
      var member =
          new Member(
              node, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), state, 1, metadata);
      members.put(node.name(), member);
      listeners.forEach(listener -> listener.on(new MemberEvent.Updated(member)));
    }

    @Override
    public Member self() {
      return member(SELF.name()).orElseThrow();
    }

    @Override
    public List<Member> members() {
      return List.copyOf(members.values());
    }

    @Override
    public Optional<Member> member(NodeName name) {
      return Optional.ofNullable(members.get(name));
    }

    @Override
    public synchronized void subscribe(Listener listener) {
      members().stream().filter(Member::isUp).forEach(it -> listener.on(new MemberEvent.Up(it)));
      listeners.add(listener);
    }

    @Override
    public void updateMetadata(UnaryOperator<NodeMetadata> change) {}
  }

  private final class FakeHost implements Upgrade.Host {
    final Transport transport = network.join(SELF);
    final Part part = Part.start(system, "workers");
    final GlobalNames names =
        GlobalNames.start(system, transport, gossip, new InMemoryNameStore(), NamesOptions.DEFAULT);
    final List<Imported> adopted = new CopyOnWriteArrayList<>();
    final List<FleetRequest> performed = new CopyOnWriteArrayList<>();
    final CompletableFuture<String> refusal = new CompletableFuture<>();

    @Override
    public Part part() {
      return part;
    }

    @Override
    public Transport transport() {
      return transport;
    }

    @Override
    public GlobalNames names() {
      return names;
    }

    @Override
    public WorkerStore store() {
      return new InMemoryDatabase("memory", 4);
    }

    @Override
    public void adopt(List<Imported> workers) {
      adopted.addAll(workers);
    }

    @Override
    public void markStopped(List<DesiredWorker> stopped) {}

    @Override
    public Optional<WorkerType<?, ?, ?>> type(String alias) {
      return Optional.empty();
    }

    @Override
    public ByteString emptyArgs() {
      return ByteString.EMPTY;
    }

    @Override
    public boolean knowsShards() {
      return false;
    }

    @Override
    public void learn(List<Ownership> stored) {}

    @Override
    public void route(ShardId shard, ShardEnvelope envelope) {}

    @Override
    public void perform(FleetRequest request) {
      performed.add(request);
    }

    @Override
    public void refuse(String reason) {
      refusal.complete(reason);
    }
  }
}
