package io.roster.node.fleet.internal.host.job;

/** The tags under which the store finds jobs. They are stored. */
public final class JobTags {

  /** The job runs, or waits for a node. One that waits for a retry does not have this tag. */
  public static final String READY = "ready";

  /** An attempt has started, and has not reported. */
  public static final String RUNNING = "running";

  /** The last node that took the job could not read its input. */
  public static final String UNREADABLE = "unreadable";

  private JobTags() {}

  /** The job ends when this life of its owner ends. */
  static String ofLife(long life) {
    return "owner-" + Long.toHexString(life);
  }
}
