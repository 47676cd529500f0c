package io.roster.node.names.internal.table;

import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.collection.RemoteExits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.conflict.LockOwners;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Lookups from any thread. A worker's name counts where no process has registered it. They miss an
 * owner whose exit a link or monitor has reported, even before the release of its names arrives.
 */
public final class Replica {

  private static final Comparator<Claim> BY_NAME = Comparator.comparing(it -> it.name().value());

  public final ClaimTable table;
  public final WorkerNames workers;
  private final RemoteExits exits;

  /** For a node without links or monitors. */
  public Replica(ClaimTable table, WorkerNames workers) {
    this(table, workers, new RemoteExits());
  }

  public Replica(ClaimTable table, WorkerNames workers, RemoteExits exits) {
    this.table = table;
    this.workers = workers;
    this.exits = exits;
  }

  public Optional<Pid> whereis(ProcessName name) {
    Pid owner = table.owner(name.value());
    return owner != null && !hasExited(name.value(), owner) ? Optional.of(owner) : worker(name);
  }

  /** Only a name that is not found needs to be checked. */
  public Optional<Pid> whereis(String name) {
    Pid owner = table.owner(name);
    return owner != null && !hasExited(name, owner)
        ? Optional.of(owner)
        : worker(new ProcessName(name));
  }

  public Optional<Pid> worker(ProcessName name) {
    return workers.whereis(name).filter(it -> !exits.contains(it));
  }

  public Optional<Claim> claim(ProcessName name) {
    return table
        .claim(name.value())
        .filter(this::isShown)
        .or(() -> workers.claim(name).filter(this::isShown));
  }

  /** Whether a link or monitor has reported this owner's exit. A lease outlasts its process. */
  public boolean hasExited(String name, Pid owner) {
    return exits.contains(owner) && table.reservations.of(name).isEmpty();
  }

  /** Like {@link #hasExited}, also for the process of a lease. */
  public boolean hasExited(Pid process) {
    return exits.contains(process);
  }

  /** A lock also ends with the process for which it is held. */
  private boolean isShown(Claim claim) {
    String name = claim.name().value();
    return !hasExited(name, claim.owner())
        && !(Claim.isLock(claim.name())
            && LockOwners.ownerOf(claim).filter(it -> hasExited(name, it)).isPresent());
  }

  public boolean isRegistered(ProcessName name) {
    return table.owner(name.value()) != null;
  }

  /** The claims that begin with {@code prefix} and sort behind {@code after}, in order. */
  public Iterator<Claim> claims(String prefix, String after) {
    Iterator<Claim> registered = Iterators.filter(table.claims(prefix, after), this::isShown);
    Iterator<Claim> running = workerClaims(prefix, after);
    return running.hasNext()
        ? Iterators.mergeSorted(List.of(registered, running), BY_NAME)
        : registered;
  }

  /** The count of all names reads no rows, so it includes an exited owner until its release. */
  public long count(String prefix) {
    return prefix.isEmpty()
        ? table.count(prefix) + Iterators.size(workerClaims(prefix, ""))
        : Iterators.size(claims(prefix, ""));
  }

  private Iterator<Claim> workerClaims(String prefix, String after) {
    return Iterators.filter(
        workers.claims(prefix, after), claim -> !isRegistered(claim.name()) && isShown(claim));
  }
}
