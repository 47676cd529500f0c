package io.roster.node.fleet.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryOutcome;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node a as a guest and as a proxy. The test plays its own member and the other nodes. */
class GuestPartitionsTest {

  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private static final NodeId B = new NodeId(new NodeName("b"), 1);
  private static final NodeId C = new NodeId(new NodeName("c"), 1);
  private static final MemoryOutcome DONE = MemoryOutcome.getDefaultInstance();

  private final Set<NodeId> excluded = new HashSet<>();
  private final Set<NodeId> outnumbered = new HashSet<>();
  private final Set<NodeId> absent = new HashSet<>();
  private final List<GuestMessage> sent = new ArrayList<>();
  private final List<NodeId> receivers = new ArrayList<>();
  private final List<Consumer<MemoryOutcome>> submitted = new ArrayList<>();
  private final List<Result> results = new ArrayList<>();
  private NodeTable.Side own = store(0, A, B, C);
  private boolean hasQuorum = true;
  private long millis;
  private GuestPartitions partitions = new GuestPartitions(new Own(), new Ports());

  @BeforeEach
  void start() {
    partitions.tick();
  }

  @Test
  void a_guest_keeps_its_side_from_the_verdict_until_after_its_merge() {
    excluded.add(A);
    own = store(0);
    assertThat(partitions.holders()).contains(B, C);
    assertSideAfter(50, store(0, A, B, C));
    hear(B, store(5, B, C), false);
    excluded.clear();
    assertSideAfter(60_000, store(0, A, B, C));
    assertThat(partitions.holders()).containsOnly(B, C);

    own = store(1, A, B, C);

    assertSideAfter(50, store(0, A, B, C));
    submit();
    assertThat(submitted).hasSize(1);
  }

  @Test
  void a_node_that_notices_its_exclusion_after_the_verdict_has_ended_becomes_a_guest() {
    excluded.add(A);
    run(50);
    excluded.clear();
    run(5_000);

    own = store(0);

    assertSideAfter(50, store(0, A, B, C));
  }

  @Test
  void a_node_that_has_been_a_side_of_its_own_gives_up_its_shards() {
    own = store(0, A);
    run(2_000);
    becomeGuest();
    assertSideAfter(50, store(0));

    hear(B, store(0, B, C), false);
    assertSideAfter(50, store(1, A, B, C));

    own = store(1, A, B, C);
    assertSideAfter(50, store(2, A, B, C));
  }

  @Test
  void a_guest_gives_up_its_shards_when_its_proxy_has_merged_into_another_side() {
    becomeGuest();
    hear(B, store(0, B, C), false);

    hear(B, store(0), false);
    hear(C, store(0), false);
    hear(B, store(1, B, C), false);

    assertSideAfter(50, store(1, A, B, C));
  }

  @Test
  void a_guest_gives_up_its_shards_when_it_merges_into_another_side_than_its_proxy_has() {
    becomeGuest();
    hear(B, store(0, B), false);
    own = store(1);
    assertSideAfter(2_000, store(0, A, B));

    own = store(1, A, C);

    assertSideAfter(2_000, own);
  }

  @Test
  void a_node_that_has_started_as_a_guest_keeps_its_shards_in_its_merge() {
    partitions = new GuestPartitions(new Own(), new Ports());
    becomeGuest();
    hear(B, store(0, B, C), false);
    NodeTable.Side before = partitions.sideWithGuests();

    own = store(1, A, B, C);

    assertSideAfter(50, before);
  }

  @Test
  void a_guest_leaves_a_proxy_that_is_silent_while_another_member_replies() {
    becomeGuest();
    run(1_000);

    hear(C, store(0, B, C), false);

    submit();
    assertThat(receivers.getLast()).isEqualTo(C);
  }

  @Test
  void a_guest_keeps_to_the_smallest_heap_of_the_members() {
    long before = partitions.bytesMax();

    becomeGuest();

    assertThat(partitions.bytesMax()).isEqualTo(before);
  }

  @Test
  void nodes_of_an_older_release_get_no_frame() {
    absent.addAll(Set.of(B, C));

    becomeGuest();
    submit();

    assertSideAfter(1_000, store(0));
    assertThat(sent).isEmpty();
  }

  @Test
  void a_guest_turns_to_the_next_member_when_its_proxy_loses_the_store() {
    becomeGuest();
    submit();
    assertThat(receivers.getLast()).isEqualTo(B);

    hear(B, store(0), false);
    submit();

    assertThat(receivers.getLast()).isEqualTo(C);
    partitions.onMessage(
        C,
        new GuestMessage.Outcome(
            ((GuestMessage.Command) sent.getLast()).id(), DONE.toByteString()));
    assertThat(results).containsExactly(Result.UNKNOWN, Result.DONE);
  }

  @Test
  void commands_beyond_the_limit_are_refused_and_the_others_time_out() {
    becomeGuest();
    for (int i = 0; i <= GuestCommands.PENDING_MAX; i++) {
      submit();
    }
    assertThat(results).containsExactly(Result.UNAVAILABLE);
    results.clear();

    millis += 5_000;
    partitions.tick();

    assertThat(results).hasSize(GuestCommands.PENDING_MAX).containsOnly(Result.UNKNOWN);
  }

  @Test
  void a_dropped_peer_stays_on_the_side_until_it_has_been_silent_for_five_seconds() {
    own = store(0, A, B);
    assertSideAfter(900, store(0, A, B, C));
    excluded.add(C);
    run(50);
    excluded.clear(); // the members have dropped it nevertheless

    assertSideAfter(4_000, store(0, A, B, C));
    hear(C, own, true);
    millis += 60_000; // this node's own pause

    assertSideAfter(4_000, store(0, A, B, C));
    assertSideAfter(1_000, store(0, A, B));
  }

  @Test
  void a_peer_that_has_left_the_members_by_itself_is_replaced_at_once() {
    outnumbered.add(C);
    own = store(0, A, B);

    assertSideAfter(50, own);
  }

  @Test
  void a_peer_is_on_another_side_even_if_its_link_is_back_before_the_next_tick() {
    partitions.onLinkDown(C);
    own = store(0, A, B);

    assertSideAfter(50, own);
  }

  @Test
  void a_dropped_peer_is_awaited_until_it_says_that_it_is_a_guest() {
    assertThat(partitions.awaitsGuest()).isFalse();
    own = store(0, A, B);
    run(50);
    assertThat(partitions.awaitsGuest()).isTrue();

    hear(C, own, true);

    assertThat(partitions.awaitsGuest()).isFalse();
  }

  @Test
  void neither_a_dead_guest_nor_that_of_another_store_is_on_the_side() {
    hear(C, own, true);
    own = store(0, A, B);
    absent.add(C);
    assertSideAfter(50, own);

    absent.clear();
    hear(C, store(0, C), true);
    assertSideAfter(50, own);
  }

  @Test
  void a_member_holds_no_copies_for_the_quorum_until_it_is_no_guest() {
    hear(C, own, true);
    assertThat(partitions.holders()).containsOnly(A, B);

    hear(C, own, false);
    assertThat(partitions.holders()).containsOnly(A, B, C);
  }

  @Test
  void a_proxy_without_the_quorum_confirms_and_runs_nothing()
      throws InvalidProtocolBufferException {
    partitions.onMessage(C, new GuestMessage.Command(1, 0, ByteString.EMPTY));

    hasQuorum = false;

    submitted.removeFirst().accept(DONE);
    assertThat(lastReply()).isEqualTo(Result.UNKNOWN);
    assertRefused(0, ByteString.EMPTY);
  }

  @Test
  void a_proxy_refuses_invalid_commands() throws InvalidProtocolBufferException {
    assertRefused(-1, ByteString.EMPTY);
    assertRefused(MemoryPartitions.COUNT, ByteString.EMPTY);
    assertRefused(0, ByteString.copyFrom(new byte[] {-1}));
  }

  @Test
  void a_proxy_refuses_commands_while_it_runs_too_many_bytes()
      throws InvalidProtocolBufferException {
    var padding = ByteString.copyFrom(new byte[(int) GuestCommands.RUNNING_BYTES_MAX]);
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(padding).build();
    ByteString large = UnknownFieldSet.newBuilder().addField(999, field).build().toByteString();
    partitions.onMessage(C, new GuestMessage.Command(1, 0, large));
    Consumer<MemoryOutcome> running = submitted.removeFirst();

    assertRefused(0, ByteString.EMPTY);

    running.accept(DONE);
    partitions.onMessage(C, new GuestMessage.Command(3, 0, ByteString.EMPTY));
    assertThat(submitted).hasSize(1);
  }

  private void assertRefused(int partition, ByteString command)
      throws InvalidProtocolBufferException {
    partitions.onMessage(C, new GuestMessage.Command(2, partition, command));
    assertThat(submitted).isEmpty();
    assertThat(lastReply()).isEqualTo(Result.UNAVAILABLE);
  }

  private Result lastReply() throws InvalidProtocolBufferException {
    return MemoryOutcome.parseFrom(((GuestMessage.Outcome) sent.removeLast()).outcome())
        .getResult();
  }

  private static NodeTable.Side store(long version, NodeId... nodes) {
    return new NodeTable.Side(version, Set.of(nodes));
  }

  private void becomeGuest() {
    excluded.add(A);
    own = store(0);
    partitions.tick();
  }

  private void hear(NodeId peer, NodeTable.Side store, boolean isGuest) {
    partitions.onMessage(peer, new GuestMessage.View(store, isGuest));
    partitions.tick();
  }

  private void submit() {
    partitions.submit(
        new MemoryPartitions.Request(0, MemoryCommand.getDefaultInstance()),
        it -> results.add(it.getResult()));
  }

  private void run(long duration) {
    for (long left = duration; left > 0; left -= 50) {
      millis += 50;
      partitions.tick();
    }
  }

  private void assertSideAfter(long duration, NodeTable.Side side) {
    run(duration);
    assertThat(partitions.sideWithGuests()).isEqualTo(side);
  }

  private final class Own implements MemoryPartitions {
    @Override
    public void submit(Request request, Consumer<MemoryOutcome> done) {
      submitted.add(done);
    }

    @Override
    public List<MemoryOutcome> call(List<Request> requests) {
      throw new UnsupportedOperationException();
    }

    @Override
    public NodeTable.Side side() {
      return own;
    }

    @Override
    public boolean isFounder() {
      return false;
    }

    @Override
    public long localBytes() {
      return 0;
    }

    @Override
    public long bytesMax() {
      return own.nodes().contains(B) ? 1_000 : 2_000;
    }
  }

  private final class Ports implements GuestPartitions.Host {
    @Override
    public NodeId self() {
      return A;
    }

    @Override
    public long nowNanos() {
      return millis * 1_000_000;
    }

    @Override
    public boolean isExcluded(NodeId node) {
      return excluded.contains(node);
    }

    @Override
    public boolean takesPart(NodeId node) {
      return !absent.contains(node);
    }

    @Override
    public boolean isOutnumbered(NodeId node) {
      return outnumbered.contains(node);
    }

    @Override
    public boolean isLinked(NodeId node) {
      return peers().contains(node);
    }

    @Override
    public Set<NodeId> peers() {
      return Set.of(B, C);
    }

    @Override
    public boolean send(NodeId to, GuestMessage message) {
      receivers.add(to);
      return sent.add(message);
    }

    @Override
    public boolean mayAcknowledge() {
      return hasQuorum;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }
}
