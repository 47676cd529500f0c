package io.roster.node.hazelcast.internal;

import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Submits operations to the entries of one Hazelcast map. Thread-safe. */
public class MapBatches<V, O, A> extends PartitionBatches<O, A> {

  private static final Logger LOG = Loggers.of(MapBatches.class);

  private final MapSchema<V, O, A> schema;
  private final String name;
  private final List<Consumer<Predicate<ProcessName>>> repairListeners =
      new CopyOnWriteArrayList<>();

  public MapBatches(MapSchema<V, O, A> schema, String name, Supplier<@Nullable String> guard) {
    super(name, guard);
    this.schema = schema;
    this.name = name;
  }

  private String keyOf(O operation) {
    return schema.key().apply(operation).value();
  }

  @Override
  public int partition(HazelcastInternals member, O operation) {
    return member.partition(keyOf(operation));
  }

  @Override
  public long size(O operation) {
    return schema.size().applyAsLong(operation);
  }

  @Override
  public A unavailable(String reason) {
    return schema.unavailable().apply(reason);
  }

  @Override
  public A indeterminate(String reason) {
    return schema.indeterminate().apply(reason);
  }

  @Override
  public CompletionStage<List<A>> run(
      HazelcastInternals member, int partition, List<O> operations) {
    var batch = new Batch<>(schema);
    operations.forEach(batch::add);
    return member
        .run(name, partition, batch)
        .thenApplyAsync(answers -> inOrder(operations, answers), Runnable::run);
  }

  /** The results for one entry are in the order of its operations. */
  private List<A> inOrder(List<O> operations, Map<String, byte[]> answers) {
    var byKey = new HashMap<String, Iterator<byte[]>>();
    answers.forEach((key, joined) -> byKey.put(key, split(joined)));
    return operations.stream().map(operation -> decode(byKey.get(keyOf(operation)))).toList();
  }

  /** Does not throw, because the other entries have their results. */
  private Iterator<byte[]> split(byte[] joined) {
    try {
      return Batch.split(joined).iterator();
    } catch (IllegalArgumentException e) {
      LOG.warn("{}: expected replies of a batch, got: {}", name, e.getMessage());
      return List.<byte[]>of().iterator();
    }
  }

  private A decode(@Nullable Iterator<byte[]> rest) {
    if (rest == null || !rest.hasNext()) {
      return indeterminate("Hazelcast returned no result for the entry");
    }
    try {
      return schema.answers().decode(rest.next());
    } catch (IOException e) {
      return indeterminate("Hazelcast: " + e);
    }
  }

  /** Adds a listener that receives a filter for the entries that may have been lost. */
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    repairListeners.add(listener);
  }

  /** Reports that any entry may have been lost or merged. */
  public void repaired() {
    repairListeners.forEach(listener -> listener.accept(_ -> true));
  }

  @Override
  public void partitionsLost(Set<Integer> partitions, boolean isLikely) {
    repairListeners.forEach(listener -> listener.accept(key -> mayBeIn(partitions, key)));
  }

  private boolean mayBeIn(Set<Integer> partitions, ProcessName key) {
    var current = member();
    try {
      return current == null || partitions.contains(current.partition(key.value()));
    } catch (HazelcastInstanceNotActiveException e) {
      return true;
    }
  }
}
