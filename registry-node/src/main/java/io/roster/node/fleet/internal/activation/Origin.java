package io.roster.node.fleet.internal.activation;

/** What has caused a message or signal to a worker. It decides what a restart keeps. */
public enum Origin {
  /** Another process, or the worker while it handled such a message. A restart keeps it. */
  OTHERS,

  /**
   * A timer, a monitor, a link, or a message that the worker sent to itself at its start or while
   * it handled one of these. The next start sets them off again, so keeping them would double a
   * loop.
   */
  PROCESS,

  /** The continuation of {@code init}. Its failure is that of the start. */
  INIT
}
