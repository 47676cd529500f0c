package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.ClaimTable;
import io.roster.node.names.internal.WorkerNames;
import java.util.Optional;
import java.util.stream.Stream;

/** Lookups from any thread. A worker's name counts where no process has registered it. */
final class Replica {

  final ClaimTable table;
  final WorkerNames workers;

  Replica(ClaimTable table, WorkerNames workers) {
    this.table = table;
    this.workers = workers;
  }

  Optional<Pid> whereis(ProcessName name) {
    Pid owner = table.owner(name.value());
    return owner != null ? Optional.of(owner) : workers.whereis(name);
  }

  /** Only a name that is not found needs to be checked. */
  Optional<Pid> whereis(String name) {
    Pid owner = table.owner(name);
    return owner != null ? Optional.of(owner) : workers.whereis(new ProcessName(name));
  }

  Optional<Claim> claim(ProcessName name) {
    return table.claim(name.value()).or(() -> workers.claim(name));
  }

  boolean isRegistered(ProcessName name) {
    return table.owner(name.value()) != null;
  }

  Stream<Claim> claims(String prefix) {
    return Stream.concat(
        table.claims(prefix), workerNames(prefix).flatMap(name -> workers.claim(name).stream()));
  }

  long count(String prefix) {
    return table.count(prefix)
        + workerNames(prefix).filter(name -> workers.whereis(name).isPresent()).count();
  }

  private Stream<ProcessName> workerNames(String prefix) {
    return workers.names().filter(name -> name.value().startsWith(prefix) && !isRegistered(name));
  }
}
