package io.roster.testkit.raft;

/** What the adapters add to MicroRaft. {@link RaftTrapsTest} shows the failure without each. */
enum Workaround {
  /** See {@link FirstCommit}. */
  MAJORITY_FOR_FIRST_COMMIT,
  /**
   * A voter adopts the later term in a refused pre-vote. The library would retry its own forever.
   */
  ADOPT_TERM_OF_REFUSAL,
  /** A former leader sends no snapshot chunks. A receiver without a leader would throw. */
  CHUNKS_ONLY_FROM_LEADER,
  /**
   * Recovery drops a log that conflicts with the snapshot. The library truncates it after the sync.
   */
  DROP_CONFLICTING_LOG,
  /**
   * Recovery promotes a learner that votes in its snapshot. The library would throw at each start.
   */
  PROMOTE_FROM_SNAPSHOT
}
