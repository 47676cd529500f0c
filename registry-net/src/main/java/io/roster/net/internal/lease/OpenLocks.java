package io.roster.net.internal.lease;

import io.roster.core.internal.holder.CheckPace;
import io.roster.core.internal.holder.Holder;
import io.roster.core.internal.holder.HolderKind;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.time.Ticker;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The locks that a program believes to hold through one lease. Thread-safe.
 *
 * <p>A lease that has ended need not be closed. So its locks count as open only until the program
 * has learnt of the end in any way.
 */
public final class OpenLocks {
  /** Turns the name of a lock into the global name under which the nodes store it. */
  public static final String PREFIX = "$lock/";

  private final ZombieWatch zombies;
  private final CheckPace checks;
  private final Map<String, Holder> open = new ConcurrentHashMap<>();
  private volatile boolean isFollowed;
  private volatile boolean isClosed;
  private volatile @Nullable String loss;

  public OpenLocks(ZombieWatch zombies, Ticker ticker) {
    this.zombies = zombies;
    checks = new CheckPace(ticker);
  }

  /** The current thread has got the lock. */
  public void taken(String name, long token) {
    open.computeIfAbsent(name, key -> zombies.lock(HolderKind.LEASE_LOCK, PREFIX + name, token));
    settle();
  }

  public void released(String name) {
    Holder holder = open.remove(name);
    if (holder != null) {
      holder.end();
    }
  }

  /** The program has asked whether the lease lives. */
  public void asked(boolean isAlive) {
    if (!isAlive) {
      close();
    } else if (!open.isEmpty()) {
      checks.checked();
    }
  }

  /** The program has arranged to be told of the end. */
  public void followed() {
    isFollowed = true;
    settle();
  }

  public void lost(String reason) {
    loss = reason;
    settle();
  }

  public void close() {
    isClosed = true;
    settle();
  }

  private void settle() {
    String reason = loss;
    if (reason != null) {
      open.values().forEach(holder -> holder.lose(reason, checks));
    }
    if (isClosed || (reason != null && isFollowed)) {
      open.keySet().forEach(this::released);
    }
  }
}
