package io.roster.node.leases.internal;

import com.google.common.util.concurrent.AtomicLongMap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.history.LeaseOwners;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/**
 * The leases of the cluster, for operators. The thread of the leases writes it and any thread reads
 * it, so a reader delays no renewal.
 */
public final class LeaseDirectory implements LeaseSummary.Observer {
  private final NodeId self;
  private final IntConsumer onAdded;
  private final LeaseOwners owners;
  private final NavigableMap<String, LeaseSummary> byKey = new ConcurrentSkipListMap<>();
  private final Map<Pid, LeaseSummary> byProcess = new ConcurrentHashMap<>();
  private final AtomicLongMap<EndCause> ends = AtomicLongMap.create();
  private final AtomicLong hosted = new AtomicLong();
  private final AtomicLong adoptions = new AtomicLong();
  private volatile Listener listener = new Listener() {};

  /** Receives each change once, and must not block. */
  public interface Listener {
    /** The lease is new to this node. */
    default void added(LeaseSummary lease) {}

    default void moved(LeaseSummary lease) {}

    default void ended(LeaseSummary lease, End end) {}
  }

  /** {@code onAdded} gets each change of the number of leases. */
  LeaseDirectory(NodeId self, IntConsumer onAdded, LeaseOwners owners) {
    this.owners = owners;
    owners.follow(process -> find(process).map(LeaseSummary::holder));
    this.onAdded = onAdded;
    this.self = self;
  }

  public void listen(Listener only) {
    listener = only;
  }

  /** Takes a key as it is {@linkplain LeaseKey#shown shown}. */
  public Optional<LeaseSummary> find(String key) {
    return Optional.ofNullable(byKey.get(key));
  }

  /** The lease that the owner of a name stands for. */
  public Optional<LeaseSummary> find(Pid owner) {
    return Optional.ofNullable(byProcess.get(owner));
  }

  public ClaimHolder holderOf(Claim claim) {
    LeaseSummary lease = byProcess.get(claim.owner());
    return lease == null ? ClaimHolder.ofProcess(claim) : lease.holder();
  }

  /** The leases whose keys sort behind this one, in order. */
  public Iterator<LeaseSummary> after(String key) {
    return byKey.tailMap(key, false).values().iterator();
  }

  /** The node that has this directory. */
  public NodeId self() {
    return self;
  }

  public int count() {
    return byKey.size();
  }

  public long hosted() {
    return hosted.get();
  }

  /** How many leases this node has taken over from others. */
  public long adoptions() {
    return adoptions.get();
  }

  public long ends(EndCause cause) {
    return ends.get(cause);
  }

  @Override
  public void changed(LeaseSummary lease) {
    LeaseSummary before = byKey.put(lease.key().shown(), lease);
    lease.processes().forEach(process -> byProcess.put(process, lease));
    if (before == null) {
      hosted.addAndGet(oneIfHosted(lease));
      onAdded.accept(1);
      listener.added(lease);
      return;
    }
    before.processes().stream()
        .filter(it -> !lease.processes().contains(it))
        .forEach(byProcess::remove);
    if (!before.host().equals(lease.host())) {
      hosted.addAndGet(oneIfHosted(lease) - oneIfHosted(before));
      adoptions.addAndGet(oneIfHosted(lease));
      listener.moved(lease);
    }
  }

  @Override
  public void ended(End end) {
    LeaseSummary lease = byKey.remove(end.key().shown());
    if (lease != null) {
      lease.processes().forEach(it -> owners.ended(it, lease.holder()));
      lease.processes().forEach(byProcess::remove);
      hosted.addAndGet(-oneIfHosted(lease));
      ends.incrementAndGet(end.cause());
      onAdded.accept(-1);
      listener.ended(lease, end);
    }
  }

  private long oneIfHosted(LeaseSummary lease) {
    return lease.host().equals(self) ? 1 : 0;
  }
}
