package io.roster.core.supervisor;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * A number of like children, among which keys are divided: what one process would be too slow for.
 * The same key leads to the same child as long as the number stays. Immutable: a description.
 *
 * @see <a href="https://hexdocs.pm/elixir/PartitionSupervisor.html">PartitionSupervisor</a>
 */
public final class PartitionSupervisor implements Startable<PartitionSupervisorRef> {

  private final int partitions;
  private final IntFunction<? extends Startable<?>> child;
  private final RestartLimit limit;
  private final UnaryOperator<ChildSpec> change;

  private PartitionSupervisor(
      int partitions,
      IntFunction<? extends Startable<?>> child,
      RestartLimit limit,
      UnaryOperator<ChildSpec> change) {
    if (partitions <= 0) {
      throw new IllegalArgumentException(
          "expected partitions greater than zero, got: " + partitions);
    }
    this.partitions = partitions;
    this.child = child;
    this.limit = limit;
    this.change = change;
  }

  /**
   * One child for each processor. Children that are supervisors get the defaults of supervisors,
   * all others those of workers.
   *
   * @param child makes the child of a partition, from zero up
   */
  public static PartitionSupervisor of(IntFunction<? extends Startable<?>> child) {
    return new PartitionSupervisor(
        Runtime.getRuntime().availableProcessors(), child, RestartLimit.DEFAULT, spec -> spec);
  }

  /** This supervisor with so many children. */
  public PartitionSupervisor withPartitions(int partitions) {
    return new PartitionSupervisor(partitions, child, limit, change);
  }

  /**
   * This supervisor with changed child specifications, for example {@code child ->
   * child.withRestart(Restart.TRANSIENT)}. The ids and names of the children cannot be changed.
   */
  public PartitionSupervisor withChildren(UnaryOperator<ChildSpec> change) {
    return new PartitionSupervisor(
        partitions, child, limit, spec -> change.apply(this.change.apply(spec)));
  }

  /** This supervisor with a mailbox limit for each child, see {@link StartOptions#mailboxMax}. */
  public PartitionSupervisor withMailboxMax(int mailboxMax) {
    return withChildren(spec -> spec.withMailboxMax(mailboxMax));
  }

  /** This supervisor with another limit of restarts. */
  public PartitionSupervisor withLimit(RestartLimit limit) {
    return new PartitionSupervisor(partitions, child, limit, change);
  }

  @Override
  public PendingStart<PartitionSupervisorRef> begin(ProcessSystem system, StartOptions options) {
    var all = new Partitions(system, partitions);
    List<ChildSpec> specs = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      int partition = i;
      String id = String.valueOf(i);
      ChildSpec spec = change.apply(ChildSpec.of(id, () -> child.apply(partition)));
      specs.add(spec.withId(id).named(all.via(i)));
    }
    return Supervisor.of(RestartStrategy.ONE_FOR_ONE, specs)
        .withLimit(limit)
        .begin(system, options)
        .map(ref -> PartitionSupervisorRef.started(system, ref, all));
  }

  @Override
  public boolean isSupervisor() {
    return true;
  }
}
