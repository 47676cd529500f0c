package io.roster.node.admin.internal.registry;

import com.google.common.collect.EvictingQueue;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.Inline;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.UpdateListener;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;

/** The latest changes of names, locks and leases that this node has seen. Thread-safe. */
final class RegistryChanges
    implements LeaseDirectory.Listener, NameEvent.Listener, UpdateListener.Separate, Inline {
  private static final int CHANGES_MAX = 100;

  private final long startMillis = System.currentTimeMillis();
  private final LeaseDirectory leases;
  private final Predicate<ProcessName> isWorker;
  private final Queue<Change> latest = EvictingQueue.create(CHANGES_MAX);

  /**
   * The components are JSON keys.
   *
   * @param kind name, lock or lease
   */
  record Change(long atMs, String kind, String subject, String verb, String detail) {}

  RegistryChanges(LeaseDirectory leases, Predicate<ProcessName> isWorker) {
    this.leases = leases;
    this.isWorker = isWorker;
  }

  synchronized List<Change> newestFirst() {
    return List.copyOf(latest).reversed();
  }

  @Override
  public void onUpdate(ProcessName name) {
    add("name", name.value(), "updated", "");
  }

  @Override
  public void on(NameEvent event) {
    boolean isLock = Claim.isLock(event.name());
    if (!isLock && isWorker.test(event.name())) {
      return;
    }
    String kind = isLock ? "lock" : "name";
    String name = isLock ? ListedLock.nameOf(event.name()) : event.name().value();
    switch (event) {
      case NameEvent.Registered(_, Pid owner) ->
          add(kind, name, isLock ? "locked" : "registered", by(owner));
      case NameEvent.Unregistered _ -> add(kind, name, "released", "");
      case NameEvent.Moved(_, Pid before, Pid owner) -> {
        // The failover of a lease is one change, however many names it has.
        if (leases.find(owner).filter(it -> it.processes().contains(before)).isEmpty()) {
          add(kind, name, "taken over", by(owner));
        }
      }
    }
  }

  private String by(Pid owner) {
    Optional<LeaseSummary> lease = leases.find(owner);
    return lease.isPresent() ? "by " + holderOf(lease.get()) : "on " + owner.nodeName();
  }

  @Override
  public void added(LeaseSummary lease) {
    // A node receives older leases when it joins.
    if (lease.origin().openedMillis() >= startMillis) {
      add("lease", holderOf(lease), "opened", "on " + lease.host().name());
    }
  }

  @Override
  public void moved(LeaseSummary lease) {
    add("lease", holderOf(lease), "moved", "to " + lease.host().name());
  }

  @Override
  public void ended(LeaseSummary lease, End end) {
    switch (end.cause()) {
      case CLOSED -> add("lease", holderOf(lease), "closed", "");
      case EXPIRED -> add("lease", holderOf(lease), "expired", "");
      case OPERATOR -> add("lease", holderOf(lease), "ended", "by an operator");
      case LOST -> add("lease", holderOf(lease), "ended", "because " + end.reason());
    }
  }

  private static String holderOf(LeaseSummary lease) {
    return lease.origin().holder().isEmpty() ? lease.key().shown() : lease.origin().holder();
  }

  private synchronized void add(String kind, String subject, String verb, String detail) {
    latest.add(new Change(System.currentTimeMillis(), kind, subject, verb, detail));
  }
}
