package io.roster.node.names.internal.history;

import io.roster.core.identity.Pid;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.RecentMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Says which processes stand for leases, or did until a moment ago. Thread-safe. */
public final class LeaseOwners {
  private final RecentMap<Pid, String> ended =
      new RecentMap<>(EndedShare.HISTORY_OWNERS.bytes() / 4 * 3, (_, it) -> 256 + 2 * it.length());
  private volatile Function<Pid, Optional<String>> live = _ -> Optional.empty();

  /** {@code holders} finds the label of a lease that has not ended. */
  public void follow(Function<Pid, Optional<String>> holders) {
    live = holders;
  }

  public synchronized void ended(Pid process, String holder) {
    ended.put(process, holder);
  }

  /** The label of its lease, or null for any other process. */
  synchronized @Nullable String find(Pid process) {
    return live.apply(process).orElse(ended.get(process));
  }
}
