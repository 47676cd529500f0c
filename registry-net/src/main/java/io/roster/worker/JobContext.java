package io.roster.worker;

/** The services of one attempt of a {@linkplain JobType job}. Thread-safe. */
public interface JobContext {

  /**
   * The job's idempotency key, in the form of a UUID. All attempts have the same, so pass it to the
   * service that the job calls.
   */
  String key();

  /** One more than the failures so far. An attempt that ends with its node is not counted. */
  int attempt();

  /** See {@link WorkerContext#provided}. */
  <T> T provided(Class<T> type);
}
