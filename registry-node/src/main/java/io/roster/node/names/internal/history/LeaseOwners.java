package io.roster.node.names.internal.history;

import io.roster.core.identity.Pid;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Says which processes stand for leases, or did until a moment ago. Thread-safe. */
public final class LeaseOwners {
  private final RecentMap<Pid, ClaimHolder> ended =
      new RecentMap<>(
          EndedShare.HISTORY_OWNERS.bytes() / 4 * 3, (_, it) -> 512 + 2 * it.name().length());
  private volatile Function<Pid, Optional<ClaimHolder>> live = _ -> Optional.empty();

  /** {@code holders} finds the holder of a lease that has not ended. */
  public void follow(Function<Pid, Optional<ClaimHolder>> holders) {
    live = holders;
  }

  public synchronized void ended(Pid process, ClaimHolder holder) {
    ended.put(process, holder);
  }

  /** The holder of its lease, or null for any other process. */
  synchronized @Nullable ClaimHolder find(Pid process) {
    return live.apply(process).orElse(ended.get(process));
  }
}
