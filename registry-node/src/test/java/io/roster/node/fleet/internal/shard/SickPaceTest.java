package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Defaults;
import com.google.common.collect.Iterables;
import com.google.common.reflect.Reflection;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.LocalPartitions;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.activation.LoopPort;
import io.roster.node.fleet.internal.memory.StoreUser;
import io.roster.node.fleet.internal.side.MajoritySide;
import io.roster.node.fleet.internal.side.MemorySide;
import io.roster.node.fleet.internal.side.Voters;
import io.roster.node.fleet.internal.side.WorkingSide;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a node that is set aside offers its shards to a peer that does not reply. */
class SickPaceTest {

  private static final NodeId SICK = new NodeId(new NodeName("a"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);
  private static final int SHARDS = 32;

  private static final ShardMessage.Types CARTS =
      new ShardMessage.Types(Set.of("cart"), Set.of(), Map.of());

  private final WorkerStore rows = StoreUser.on("a", new LocalPartitions()).store;
  private final LocalShards shards = new LocalShards();
  private final Ports ports = new Ports();
  private final ShardNode node =
      new ShardNode(
          new Directory(),
          new Placement(SICK, SHARDS, Ring::new),
          shards,
          new Router(SICK, shards, ports),
          ports);
  private final WorkingSide side =
      new MemorySide(
          node,
          () -> new NodeTable.Side(0, Set.of(SICK, PEER)),
          new MajoritySide(node, new Outvoted(), Set::of));
  private long millis;
  private int offers;

  @BeforeEach
  void ownAllShardsAndFallSick() {
    side.admit();
    node.setTypes(CARTS);
    node.onUp(new Placement.Node(SICK, 1, false, false));
    run(200);
    assertThat(shards.all()).hasSize(SHARDS);
    node.onMessage(PEER, CARTS);
    node.onUp(new Placement.Node(PEER, 1, false, true));
    node.onAside(Set.of(SICK.name()));
  }

  @Test
  void it_begins_after_a_second_and_speeds_up_although_it_suspects_its_peer() {
    run(950);
    assertThat(offers).isZero();
    run(50);
    assertThat(offers).isBetween(1, 4);
    run(2_000);
    assertThat(offers).isEqualTo(SHARDS);
  }

  @Test
  void it_begins_no_move_between_close_pauses() {
    pause(5, 1_600, 500);
    assertThat(offers).isZero();

    run(1_000);
    assertThat(offers).isPositive();
  }

  @Test
  void with_a_tenth_of_each_second_it_moves_few_shards_at_a_time() {
    pause(4, 900, 100);
    assertThat(offers).isBetween(1, 5);

    run(1_500);
    assertThat(offers).isEqualTo(SHARDS);
  }

  @Test
  void shards_with_workers_go_first() {
    List<Shard> all = List.copyOf(shards.all());
    List<Shard> used = List.of(all.get(SHARDS / 2), all.getLast());
    used.forEach(SickPaceTest::addWorker);

    run(1_000);

    assertThat(all).filteredOn(it -> it.phase() == Shard.Phase.SEALED).isEqualTo(used);
  }

  @Test
  void a_stall_does_not_use_up_the_time_for_workers_to_come_to_rest() {
    Shard shard = Iterables.getLast(shards.all());
    addWorker(shard).lose(Ending.STOPPED); // It is busy until it exits.
    run(1_000);

    pause(1, 900, 100);
    assertThat(shard.phase()).isEqualTo(Shard.Phase.PAUSED);
    run(200);
    assertThat(shard.phase()).isEqualTo(Shard.Phase.OPEN);
  }

  @Test
  void a_stall_while_a_worker_forwards_its_messages_begins_no_further_move() {
    Shard shard = Iterables.getLast(shards.all());
    addWorker(shard);
    run(1_000);
    Ownership offered = shard.ownership();
    node.onMessage(PEER, new ShardMessage.Taken(offered, offered.term() + 1, List.of(1L)));
    int before = offers;

    pause(1, 900, 100);
    assertThat(offers).isEqualTo(before);
    run(200);
    assertThat(offers).isGreaterThan(before);
  }

  private static Activation addWorker(Shard shard) {
    var _ = shard.receive(List.of(new ProcessName("worker")));
    return shard.activations().getFirst();
  }

  private void pause(int times, long paused, long running) {
    for (int i = 0; i < times; i++) {
      millis += paused;
      run(running);
    }
  }

  private void run(long duration) {
    for (long left = duration; left > 0; left -= 50) {
      millis += 50;
      var _ = node.tick();
    }
  }

  /** Carts can be merged, so they need no majority. */
  private record Outvoted() implements Voters {
    @Override
    public boolean areConfigured() {
      return false;
    }

    @Override
    public boolean isHeld() {
      return false;
    }

    @Override
    public Optional<String> refusal() {
      return Optional.of("outvoted");
    }

    @Override
    public boolean isMajority(Set<NodeId> nodes) {
      return false;
    }

    @Override
    public Set<NodeName> list() {
      return Set.of();
    }

    @Override
    public Set<NodeId> otherHolders() {
      return Set.of();
    }

    @Override
    public boolean mayHoldQuorum(NodeId other) {
      return true;
    }
  }

  /** The processes of workers never run or exit. */
  private final class Ports implements ShardEnvironment, Router.Host, StoreClient {
    @Override
    public Sent send(NodeId to, ShardTraffic message) {
      offers += message instanceof ShardMessage.Offer ? 1 : 0;
      return new Sent.Queued();
    }

    @Override
    public <T> void submit(Query<T> query, Reply<T> reply) {
      reply.onResult(StoreUser.retry(() -> query.on(rows)));
    }

    @Override
    public <T> void submitUrgent(Query<T> query, Reply<T> reply) {
      submit(query, reply);
    }

    @Override
    public NodeId self() {
      return SICK;
    }

    @Override
    public long nowNanos() {
      return millis * 1_000_000;
    }

    @Override
    public long nowMicros() {
      return millis * 1_000;
    }

    @Override
    public void onNewerState(ShardId shard, int version) {}

    @Override
    public Type type(String alias) {
      return new Type(true, true, true);
    }

    @Override
    public boolean hasRoomFor(int workers) {
      return true;
    }

    @Override
    public Set<NodeId> peers() {
      return Set.of(PEER);
    }

    @Override
    public String obstacle(ShardId shard) {
      return "";
    }

    @Override
    public StoreClient store() {
      return this;
    }

    @Override
    public WorkingSide side() {
      return side;
    }

    @Override
    public LoopPort spawn(Activation worker) {
      return Reflection.newProxy(
          LoopPort.class, (_, method, _) -> Defaults.defaultValue(method.getReturnType()));
    }

    @Override
    public Optional<String> refusal(ProcessName worker) {
      return Optional.empty();
    }

    @Override
    public boolean sendMarker(Ownership ownership) {
      return false;
    }

    @Override
    public void onMoveEnded(Moving move, Optional<String> failure) {}

    @Override
    public void onShutDown(int workers) {}

    @Override
    public void keep(Ownership ownership, Kept state) {}

    @Override
    public void onChanged(Shard shard) {}

    @Override
    public void onHolding(ShardId shard) {}

    @Override
    public void load(WorkerStore.Load load, Reply<Row> reply) {}

    @Override
    public void commit(Change change, Reply<Change.Result> reply) {}
  }
}
