package io.roster.core.task;

/** What happens to a task that is not done in time. */
public enum OnTimeout {
  /** It keeps running and can be awaited again. */
  GO_ON,
  /** See {@link Task#ignore}. */
  IGNORE,
  KILL
}
