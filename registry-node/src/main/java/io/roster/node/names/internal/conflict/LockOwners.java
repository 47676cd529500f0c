package io.roster.node.names.internal.conflict;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Longs;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.claim.Claim;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The local processes for which another process, the holder, claims a lock. Thread-safe. */
public final class LockOwners {
  /** The key of a lock's metadata whose value describes the owner. */
  public static final String OWNER = "owner";

  private final Map<Pid, Pid> byHolder = new ConcurrentHashMap<>();
  private final Map<Pid, ExitReason> exits = new ConcurrentHashMap<>();
  private final Multiset<Pid> owners = ConcurrentHashMultiset.create();

  public static LockOwners of(ProcessSystem system) {
    return system.extension(LockOwners.class, LockOwners::new);
  }

  /** The owner of a lock of any node, unless it is a thread or a lease. */
  public static Optional<Pid> ownerOf(Claim lock) {
    NodeId node = lock.owner().node();
    String owner = lock.metadata().getOrDefault(OWNER, "");
    String serial = owner.substring(owner.lastIndexOf('.') + 1).replace(">", "");
    return Optional.ofNullable(Longs.tryParse(serial))
        .map(it -> new Pid(node, it))
        .filter(it -> it.toString().equals(owner));
  }

  public void add(Pid holder, Pid owner) {
    owners.add(owner);
    byHolder.put(holder, owner);
  }

  public void remove(Pid holder) {
    owners.remove(byHolder.remove(holder));
    exits.remove(holder);
  }

  public void ownerExited(Pid holder, ExitReason reason) {
    exits.put(holder, reason);
    if (!byHolder.containsKey(holder)) {
      exits.remove(holder);
    }
  }

  /** The exit reason of the owner, if {@code process} is a holder that exits because of that. */
  public ExitReason reasonBehind(Pid process, ExitReason own) {
    return exits.getOrDefault(process, own);
  }

  /** Any other process than a holder claims for itself. */
  public Pid ownerBehind(Pid process) {
    return byHolder.getOrDefault(process, process);
  }

  public int locksOf(Pid owner) {
    return owners.count(owner);
  }
}
