package io.roster.core.partition;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.RestartLimit;
import io.roster.core.supervisor.RestartStrategy;
import io.roster.core.supervisor.Supervisor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * Spreads keys over several identical children. A key maps to the same child while their number
 * stays the same. This immutable specification can be started many times.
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

  /** One child per processor. {@code child} gets the partition number, starting at zero. */
  public static PartitionSupervisor of(IntFunction<? extends Startable<?>> child) {
    return new PartitionSupervisor(
        Runtime.getRuntime().availableProcessors(), child, RestartLimit.DEFAULT, spec -> spec);
  }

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
