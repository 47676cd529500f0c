package io.roster.net.remote;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.process.SendResult.Overloaded;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stops casts for a full mailbox at their sender's node, so that they do not fill a link that
 * others share. Thread-safe.
 */
final class FullMailboxes {

  /** How long casts are refused at their sender after the receiver has refused one. */
  static final Duration PAUSE = Duration.ofMillis(20);

  private final Timers timers;
  private final Map<Destination, Overloaded> elsewhere = new ConcurrentHashMap<>();
  private final Set<Notice> sent = ConcurrentHashMap.newKeySet();

  private record Notice(NodeId sender, Destination full) {}

  FullMailboxes(Timers timers) {
    this.timers = timers;
  }

  /**
   * Whether to tell {@code sender} that a cast was refused here. One notice covers those that are
   * under way.
   */
  boolean isNews(NodeId sender, Destination full) {
    var notice = new Notice(sender, full);
    if (!sent.add(notice)) {
      return false;
    }
    var _ = timers.after(PAUSE.dividedBy(2), () -> sent.remove(notice));
    return true;
  }

  /** Another node has refused a cast. */
  void refused(Overloaded why) {
    if (elsewhere.put(why.destination(), why) == null) {
      var _ = timers.after(PAUSE, () -> elsewhere.remove(why.destination()));
    }
  }

  /** Why a cast is not to be sent now; null if it is. */
  @Nullable Overloaded check(Destination to) {
    return elsewhere.isEmpty() ? null : elsewhere.get(to);
  }
}
