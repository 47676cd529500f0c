package io.roster.core.partition;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.server.CallException;
import java.util.Optional;

/** A registry with a single name: the partition of {@code key}, determined at each lookup. */
record KeyedPartition(PartitionSupervisorRef partitions, Object key) implements NameRegistry {

  static final ProcessName NAME = new ProcessName("partition");

  @Override
  public Registration register(ProcessName name, Pid pid) {
    return new Registration.Refused(name, "only a partition supervisor names its partitions");
  }

  @Override
  public boolean unregister(ProcessName name, Pid pid) {
    return false;
  }

  /** The first lookup may call the supervisor, see {@link PartitionSupervisorRef}. */
  @Override
  public Optional<Pid> whereis(ProcessName name) {
    try {
      return partitions.holderOf(key);
    } catch (CallException e) {
      return Optional.empty();
    }
  }
}
