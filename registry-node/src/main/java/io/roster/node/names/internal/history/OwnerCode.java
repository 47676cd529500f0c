package io.roster.node.names.internal.history;

import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.ProcessHolders;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.Optional;

/**
 * Tells {@link ProcessHolders} for which names the code of this node's processes runs, so that a
 * zombie is reported with its names. Locks and leases have watches of their own. Confined to the
 * names thread.
 */
public final class OwnerCode {
  private final ProcessSystem system;
  private final ProcessHolders holders;
  private final LeaseOwners leases;

  public OwnerCode(ProcessSystem system, LeaseOwners leases) {
    this.system = system;
    this.leases = leases;
    holders = ProcessRuntime.of(system).holders;
  }

  /** Lookups show {@code now} instead of {@code before}. */
  public void changed(Optional<Claim> before, Optional<Claim> now) {
    if (!before.map(Claim::owner).equals(now.map(Claim::owner))) {
      before.filter(it -> isLocal(it.owner())).ifPresent(this::ended);
    }
    if (holders.isInDrill()) {
      now.filter(this::isOfProcess).ifPresent(this::granted);
    }
  }

  private void granted(Claim claim) {
    holders.owns(claim.owner(), claim.name().value(), claim.epoch());
  }

  private void ended(Claim claim) {
    Pid owner = claim.owner();
    boolean isAlive = system.isAlive(owner);
    if (isAlive
        && NodeCondition.of(system).obstacle().orElse(null) instanceof ExitReason.QuorumLost) {
      stopping(claim);
    } else if (holders.has(owner) && isOfProcess(claim)) { // the second check takes a monitor
      if (isAlive) {
        holders.releases(owner, claim.name().value());
      } else {
        holders.leaves(owner, claim.name().value(), claim.epoch());
      }
    }
  }

  /** The owner is about to get an exit signal. If it traps that, it keeps running for a moment. */
  public void stopping(Claim lost) {
    if (isOfProcess(lost)) {
      holders.loses(lost.owner(), lost.name().value(), lost.epoch());
    }
  }

  /** The label of a worker has its name, so only a drill needs this. */
  public void changed(WorkerNames.Event event) {
    if (holders.isInDrill()) {
      Optional.ofNullable(event.before())
          .filter(system::isAlive)
          .ifPresent(pid -> holders.releases(pid, event.name().value()));
      WorkerNames.of(system)
          .claim(event.name())
          .filter(it -> it.owner().equals(event.now()) && isLocal(it.owner()))
          .ifPresent(
              it ->
                  holders.owns(
                      it.owner(),
                      it.name().value(),
                      Long.parseLong(it.metadata().getOrDefault(Claim.FENCE, "0"))));
    }
  }

  private boolean isOfProcess(Claim claim) {
    return isLocal(claim.owner())
        && !Claim.isLock(claim.name())
        && claim.id().number() != 0
        && leases.find(claim.owner()) == null;
  }

  private boolean isLocal(Pid pid) {
    return pid.node().equals(system.node());
  }
}
