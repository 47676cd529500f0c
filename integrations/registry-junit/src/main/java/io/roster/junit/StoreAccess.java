package io.roster.junit;

import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.internal.memory.MemoryPartitions;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One node's access to the stores of its side. Operations pass through the node's inbox, so a
 * paused or killed node stores nothing, and no operation overlaps a split or a heal. Thread-safe.
 */
final class StoreAccess implements NameStore, MemoryPartitions {

  private final Executor inbox;
  private final List<Consumer<Predicate<ProcessName>>> listeners = new CopyOnWriteArrayList<>();

  /** Changed on the loop. */
  volatile Side side;

  /** How often this node has given up its side. */
  final AtomicInteger merges = new AtomicInteger();

  private final Membership members;

  StoreAccess(Executor inbox, Side side, Membership members) {
    this.inbox = inbox;
    this.members = members;
    this.side = side;
  }

  /** Makes names check their records, as they do when a node rejoins the store. */
  void reportRepair() {
    inbox.execute(() -> listeners.forEach(listener -> listener.accept(_ -> true)));
  }

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    inbox.execute(() -> side.names.submit(operation, done));
  }

  @Override
  public void submit(Request request, Consumer<MemoryOutcome> done) {
    inbox.execute(() -> done.accept(side.partitions.run(request, nowMicros())));
  }

  /** Runs at once, because the inbox stands in for the store's threads and is the caller. */
  @Override
  public List<MemoryOutcome> call(List<Request> requests) {
    return requests.stream().map(request -> side.partitions.run(request, nowMicros())).toList();
  }

  static long nowMicros() {
    return System.currentTimeMillis() * 1_000;
  }

  @Override
  public NodeTable.Side side() {
    var up = members.members().stream().filter(Member::isUp).map(Member::id);
    return new NodeTable.Side(merges.get(), up.collect(Collectors.toUnmodifiableSet()));
  }

  @Override
  public boolean isFounder() {
    return true;
  }

  @Override
  public long localBytes() {
    return 0;
  }

  @Override
  public long bytesMax() {
    return side.bytesMax;
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    inbox.execute(() -> side.names.scan(found));
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {}
}
