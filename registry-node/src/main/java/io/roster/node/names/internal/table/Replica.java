package io.roster.node.names.internal.table;

import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Lookups from any thread. A worker's name counts where no process has registered it. */
public final class Replica {

  private static final Comparator<Claim> BY_NAME = Comparator.comparing(it -> it.name().value());

  public final ClaimTable table;
  public final WorkerNames workers;

  public Replica(ClaimTable table, WorkerNames workers) {
    this.table = table;
    this.workers = workers;
  }

  public Optional<Pid> whereis(ProcessName name) {
    Pid owner = table.owner(name.value());
    return owner != null ? Optional.of(owner) : workers.whereis(name);
  }

  /** Only a name that is not found needs to be checked. */
  public Optional<Pid> whereis(String name) {
    Pid owner = table.owner(name);
    return owner != null ? Optional.of(owner) : workers.whereis(new ProcessName(name));
  }

  public Optional<Claim> claim(ProcessName name) {
    return table.claim(name.value()).or(() -> workers.claim(name));
  }

  public boolean isRegistered(ProcessName name) {
    return table.owner(name.value()) != null;
  }

  /** The claims that begin with {@code prefix} and sort behind {@code after}, in order. */
  public Iterator<Claim> claims(String prefix, String after) {
    Iterator<Claim> registered = table.claims(prefix, after);
    Iterator<Claim> running = workerClaims(prefix, after);
    return running.hasNext()
        ? Iterators.mergeSorted(List.of(registered, running), BY_NAME)
        : registered;
  }

  public long count(String prefix) {
    return table.count(prefix) + Iterators.size(workerClaims(prefix, ""));
  }

  private Iterator<Claim> workerClaims(String prefix, String after) {
    return Iterators.filter(workers.claims(prefix, after), claim -> !isRegistered(claim.name()));
  }
}
