package io.roster.node.log.internal.voter;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.AppendEntriesRequest;
import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Lets the news of a commit travel with the next entry. The library would send each follower an
 * empty request, which doubles the frames. Views follow the leader, so they do not wait for it.
 */
final class CommitNotices {
  /** The least time from any request to an empty one. */
  private static final long GAP_NANOS = 20_000_000L;

  private final RaftNodeImpl node;
  private final Scheduler scheduler;
  private final Executor turn;
  private final Map<RaftEndpoint, Follower> followers = new HashMap<>();

  private static final class Follower {
    long dueNanos = Long.MIN_VALUE;
    boolean isHeld;
    boolean hasTimer;
  }

  CommitNotices(RaftNodeImpl node, Scheduler scheduler, Executor turn) {
    this.node = node;
    this.scheduler = scheduler;
    this.turn = turn;
  }

  /** If true, drop the request. Another one follows in time. */
  boolean holds(RaftEndpoint to, AppendEntriesRequest request) {
    Follower follower = followers.computeIfAbsent(to, _ -> new Follower());
    long now = scheduler.nowNanos();
    // The library numbers the requests with entries, and its probes.
    follower.isHeld = request.getFlowControlSequenceNumber() == 0 && now < follower.dueNanos;
    if (!follower.isHeld) {
      follower.dueNanos = now + GAP_NANOS;
    } else if (!follower.hasTimer) {
      follower.hasTimer = true;
      scheduler.after(
          Duration.ofNanos(follower.dueNanos - now), () -> turn.execute(() -> retry(to, follower)));
    }
    return follower.isHeld;
  }

  private void retry(RaftEndpoint to, Follower follower) {
    follower.hasTimer = false;
    if (follower.isHeld && node.state().leaderState() != null) {
      node.sendAppendEntriesRequest(to);
    }
  }
}
