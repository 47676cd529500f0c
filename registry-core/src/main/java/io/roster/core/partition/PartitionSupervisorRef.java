package io.roster.core.partition;

import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ServerRef;
import io.roster.core.supervisor.SupervisorRef;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a local {@link PartitionSupervisor}. Thread-safe.
 *
 * <p>A reference that {@code of} created calls the supervisor at its first use and after each
 * restart, and throws {@code CallException} if that fails. So a partition cannot use it in {@code
 * init} while the supervisor starts.
 */
public final class PartitionSupervisorRef {

  private final ProcessSystem system;
  private final SupervisorRef supervisor;

  private volatile @Nullable Found found;

  private record Found(Pid supervisor, Partitions partitions) {}

  private PartitionSupervisorRef(
      ProcessSystem system, SupervisorRef supervisor, @Nullable Found found) {
    this.system = system;
    this.supervisor = supervisor;
    this.found = found;
  }

  static PartitionSupervisorRef started(
      ProcessSystem system, SupervisorRef supervisor, Partitions partitions) {
    Optional<Pid> pid = supervisor.pid();
    return new PartitionSupervisorRef(system, supervisor, new Found(pid.orElseThrow(), partitions));
  }

  public static PartitionSupervisorRef of(ProcessSystem system, Pid pid) {
    return new PartitionSupervisorRef(system, SupervisorRef.of(system, pid), null);
  }

  public static PartitionSupervisorRef of(ProcessSystem system, String name) {
    return new PartitionSupervisorRef(system, SupervisorRef.of(system, name), null);
  }

  public static PartitionSupervisorRef of(ProcessSystem system, Named name) {
    return new PartitionSupervisorRef(system, SupervisorRef.of(system, name), null);
  }

  public static PartitionSupervisorRef of(ProcessSystem system, Via via) {
    return new PartitionSupervisorRef(system, SupervisorRef.of(system, via), null);
  }

  /** Keeps the cached partitions while the supervisor restarts. */
  private Found find() {
    Found last = found;
    Optional<Pid> present = supervisor.pid();
    if (last != null && present.orElse(last.supervisor).equals(last.supervisor)) {
      return last;
    }
    SupervisorRef asked = present.map(pid -> SupervisorRef.of(system, pid)).orElse(supervisor);
    Partitions partitions =
        Partitions.of(asked.initialChildren())
            .orElseThrow(
                () -> new IllegalStateException("expected a partition supervisor, got: " + asked));
    if (present.isEmpty()) {
      return find();
    }
    var now = new Found(present.get(), partitions);
    found = now;
    return now;
  }

  /**
   * Maps an integer by its absolute value modulo the number of partitions, and other keys by hash.
   *
   * @throws IllegalStateException if there are no partitions
   */
  public int partitionOf(Object key) {
    return find().partitions.partitionOf(key);
  }

  /** The server for {@code key}, resolved at each use. Throws like {@link #partitionOf}. */
  public <M> ServerRef<M> ref(Object key) {
    var unused = partitionOf(key);
    return ServerRef.of(system, via(key));
  }

  /**
   * A name for the partition of {@code key}. It is resolved at each use, so it stays valid after a
   * restart or a resize. Use it for handles of agents and supervisors, for example {@code
   * DynamicSupervisorRef.of(system, rooms.via(key))}.
   *
   * @see <a href="https://hexdocs.pm/elixir/PartitionSupervisor.html">{:via, PartitionSupervisor,
   *     {name, key}}</a>
   */
  public Via via(Object key) {
    return new Via(new KeyedPartition(this, key), KeyedPartition.NAME);
  }

  public Optional<Pid> whereis(Object key) {
    Partitions present = find().partitions;
    return present.whereis(present.partitionOf(key));
  }

  /** Like {@link #whereis}, but empty if there are no partitions. */
  Optional<Pid> holderOf(Object key) {
    return find().partitions.holderOf(key);
  }

  public int partitions() {
    return find().partitions.count();
  }

  /**
   * Changes the number of partitions, which remaps keys. New partitions are used once all of them
   * run; surplus ones are stopped. Concurrent calls run one at a time.
   *
   * @throws IllegalArgumentException if {@code count} is negative or above the initial number
   */
  public ResizeResult resize(int count) {
    Found now = find();
    return now.partitions.resize(SupervisorRef.of(system, now.supervisor), count);
  }

  public SupervisorRef supervisor() {
    return supervisor;
  }
}
