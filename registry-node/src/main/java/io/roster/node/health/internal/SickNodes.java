package io.roster.node.health.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.StateCopies;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that are set aside, as this node knows them. Thread-safe.
 *
 * <p>A verdict is advice about whom not to wait for, and no safety may rest on it: nodes learn of
 * it at different times, and the sick node perhaps never. It concerns a name, so it outlasts a
 * crash, and it may concern a node that gossip has declared dead.
 */
public final class SickNodes {

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Consumer<Set<NodeName>> onSilent = _ -> {};
  private volatile Set<NodeName> aside = Set.of();
  private volatile Set<NodeName> excluded = Set.of();
  private volatile StateCopies copies = StateCopies.NONE;
  private volatile Consumer<StateCopies> onCopies = _ -> {};
  private volatile Diagnosis diagnosis = Diagnosis.NONE;
  private volatile Runnable onDiagnosis = () -> {};
  private volatile Function<NodeName, @Nullable CompletionStage<?>> storeProbe = _ -> null;

  public static SickNodes of(ProcessSystem system) {
    return system.extension(SickNodes.class, SickNodes::new);
  }

  /** May include this node. */
  public Set<NodeName> aside() {
    return aside;
  }

  public boolean isAside(NodeName node) {
    return aside.contains(node);
  }

  /** Those of {@link #aside} that are to leave Hazelcast. */
  public Set<NodeName> excluded() {
    return excluded;
  }

  public boolean isExcluded(NodeName node) {
    return excluded.contains(node);
  }

  /**
   * Runs {@code listener} after each change of {@link #aside} or {@link #excluded}. It must not
   * block.
   */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * Sets how to make a round trip to a peer's Hazelcast port. The function must not block, and
   * returns null if no reply can be expected. A stage that fails counts like a late one.
   */
  public void probeStoreWith(Function<NodeName, @Nullable CompletionStage<?>> probe) {
    storeProbe = probe;
  }

  @Nullable CompletionStage<?> probeStore(NodeName peer) {
    return storeProbe.apply(peer);
  }

  /** Call it from one thread. */
  public void setCopies(StateCopies next) {
    if (next != copies) {
      copies = next;
      onCopies.accept(next);
    }
  }

  void onCopies(Consumer<StateCopies> listener) {
    onCopies = listener;
    listener.accept(copies);
  }

  /** What operators are told. */
  public Diagnosis diagnosis() {
    return diagnosis;
  }

  /** Sets what runs after each change of {@link #diagnosis}. It must not block. */
  public void onDiagnosis(Runnable listener) {
    onDiagnosis = listener;
  }

  /** Sets what gets each change of {@link Diagnosis#silent}. It must not block. */
  public void onSilent(Consumer<Set<NodeName>> listener) {
    onSilent = listener;
  }

  public void publish(Diagnosis next) {
    if (!next.silent().equals(diagnosis.silent())) {
      onSilent.accept(next.silent());
    }
    diagnosis = next;
    update(next.aside(), next.excluded());
    onDiagnosis.run();
  }

  /** Publishes a verdict that spares no node. Call it from one thread. */
  public void setAside(Set<NodeName> nodes) {
    update(nodes, nodes);
  }

  private void update(Set<NodeName> nextAside, Set<NodeName> nextExcluded) {
    if (!nextAside.equals(aside) || !nextExcluded.equals(excluded)) {
      aside = Set.copyOf(nextAside);
      excluded = Set.copyOf(nextExcluded);
      listeners.forEach(Runnable::run);
    }
  }
}
