package io.roster.net.internal.remote;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.process.SendResult.Overloaded;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Refuses casts to a full mailbox on the sender's node, to keep the link free. Thread-safe. */
final class FullMailboxes {

  /** How long the sender's node refuses casts after the receiver has refused one. */
  static final Duration PAUSE = Duration.ofMillis(20);

  private final Timers timers;
  private final Map<Destination, Overloaded> paused = new ConcurrentHashMap<>();
  private final Set<Notice> sent = ConcurrentHashMap.newKeySet();

  private record Notice(NodeId sender, Destination full) {}

  FullMailboxes(Timers timers) {
    this.timers = timers;
  }

  /** Whether to notify {@code sender} of a refused cast. One notice covers all casts in flight. */
  boolean shouldNotify(NodeId sender, Destination full) {
    var notice = new Notice(sender, full);
    if (!sent.add(notice)) {
      return false;
    }
    var unused = timers.after(PAUSE.dividedBy(2), () -> sent.remove(notice));
    return true;
  }

  /** Records a refusal from another node. */
  void refused(Overloaded why) {
    if (paused.put(why.destination(), why) == null) {
      var unused = timers.after(PAUSE, () -> paused.remove(why.destination()));
    }
  }

  /** Returns the refusal for a cast to {@code to}, or null if it may be sent. */
  @Nullable Overloaded check(Destination to) {
    return paused.isEmpty() ? null : paused.get(to);
  }
}
