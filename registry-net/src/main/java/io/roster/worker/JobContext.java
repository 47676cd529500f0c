package io.roster.worker;

/** The services of one attempt of a {@linkplain JobType job}. Thread-safe. */
public interface JobContext {

  /**
   * The job's idempotency key, in the form of a UUID. All attempts have the same, so pass it to the
   * service that the job calls.
   */
  String key();

  /**
   * The number of this attempt, from 1. Earlier attempts count if they have failed, or have ended
   * with a failed node. One that a leaving node has broken off does not count.
   */
  int attempt();

  /** See {@link WorkerContext#provided}. */
  <T> T provided(Class<T> type);
}
