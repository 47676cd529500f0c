package io.roster.node.names.internal.history;

import io.roster.core.identity.Pid;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Says which processes stand for leases, or did until a moment ago. Thread-safe. */
public final class LeaseOwners {
  private final RecentMap<Pid, Known> ended =
      new RecentMap<>(
          EndedShare.HISTORY_OWNERS.bytes() / 4 * 3,
          (_, it) -> 256 + 2 * (it.holder.length() + it.detail.length()));
  private volatile Function<Pid, Optional<String>> live = _ -> Optional.empty();

  /** {@code cause} and {@code detail} explain the end of a name that the lease gives up now. */
  record Known(String holder, OwnerEnd cause, String detail) {}

  /** {@code holders} finds the label of a lease that has not ended. */
  public void follow(Function<Pid, Optional<String>> holders) {
    live = holders;
  }

  public synchronized void ended(Pid process, String holder, OwnerEnd cause, String reason) {
    ended.put(process, new Known(holder, cause, reason));
  }

  synchronized @Nullable Known find(Pid process) {
    Optional<String> holder = live.apply(process);
    return holder.isPresent() ? new Known(holder.get(), OwnerEnd.RELEASED, "") : ended.get(process);
  }
}
