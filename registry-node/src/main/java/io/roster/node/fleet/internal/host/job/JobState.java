package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.mail.StoredJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What is stored of a job. A stored format: append only.
 *
 * <p>Nodes of the third release know the first four components. They run each ready job, and drop
 * the other components when they write.
 *
 * @param readyMillis when it has last become ready
 * @param crashes how many attempts have ended with their node
 * @param isUnreadable whether the last node that took it could not read the input
 */
record JobState(
    Phase phase,
    int failures,
    String lastFailure,
    Optional<StoredJob> job,
    long readyMillis,
    int crashes,
    Optional<Running> running,
    boolean isUnreadable) {

  static final int CRASHES_MAX = 3;

  static final JobState NONE =
      new JobState(Phase.NONE, 0, "", Optional.empty(), 0, 0, Optional.empty(), false);

  /** A stored format: append only. */
  enum Phase {
    /** There is no job. This is never stored. */
    NONE,
    /** It runs, or waits for a node with room. */
    READY,
    DELAYED
  }

  /**
   * The attempt that has started. A stored format: append only.
   *
   * @param untilMillis after this time, its report counts as lost
   */
  record Running(NodeId node, long untilMillis, boolean isLeaving) {}

  static JobState of(StoredJob job, long nowMillis) {
    return new JobState(
        Phase.READY, 0, "", Optional.of(job), nowMillis, 0, Optional.empty(), false);
  }

  /** The number of the running attempt, or else of the next one. */
  int attempt() {
    return failures + crashes + 1;
  }

  /**
   * Whether its next attempt has to run alone. One crash is no evidence: all jobs of a node that
   * fails for any reason would then run one by one.
   */
  boolean isSuspect() {
    return crashes >= CRASHES_MAX - 1;
  }

  /** Whether {@code taker}, which does not run the job, may start an attempt. */
  boolean isFreeFor(Optional<NodeId> taker, Predicate<NodeId> isUp, long nowMillis) {
    return phase == Phase.READY
        && running
            .filter(it -> !taker.equals(Optional.of(it.node)))
            .filter(it -> isUp.test(it.node) && nowMillis < it.untilMillis)
            .isEmpty();
  }

  /** Ends an attempt that has not reported. It counts only if its node has failed. */
  JobState recovered(Predicate<NodeId> isUp) {
    boolean hasCrashed = running.filter(it -> !isUp.test(it.node) && !it.isLeaving).isPresent();
    return with(crashes + (hasCrashed ? 1 : 0), Optional.empty(), isUnreadable);
  }

  JobState started(NodeId node, long untilMillis) {
    return with(crashes, Optional.of(new Running(node, untilMillis, false)), false);
  }

  JobState leaving(NodeId node) {
    return runsOn(node)
        ? with(crashes, running.map(it -> new Running(node, it.untilMillis, true)), false)
        : this;
  }

  JobState released(NodeId node, boolean asUnreadable) {
    return runsOn(node) ? with(crashes, Optional.empty(), asUnreadable) : this;
  }

  private boolean runsOn(NodeId node) {
    return running.filter(it -> it.node.equals(node)).isPresent();
  }

  private JobState with(int crashCount, Optional<Running> attempt, boolean unreadable) {
    return new JobState(
        phase, failures, lastFailure, job, readyMillis, crashCount, attempt, unreadable);
  }

  JobState failed(String reason) {
    return new JobState(
        Phase.DELAYED, failures + 1, reason, job, readyMillis, crashes, Optional.empty(), false);
  }

  JobState retried(long nowMillis) {
    return new JobState(
        Phase.READY, failures, lastFailure, job, nowMillis, crashes, Optional.empty(), false);
  }

  List<String> tags() {
    var tags = new ArrayList<String>();
    if (phase == Phase.READY) {
      tags.add(JobTags.READY);
    }
    if (running.isPresent()) {
      tags.add(JobTags.RUNNING);
    }
    if (isUnreadable) {
      tags.add(JobTags.UNREADABLE);
    }
    job.filter(it -> it.life() != 0).ifPresent(it -> tags.add(JobTags.ofLife(it.life())));
    return tags;
  }
}
