package io.roster.node.locks;

/** One acquisition of a lock. Thread-safe. */
public interface HeldLock extends AutoCloseable {

  /**
   * The fencing token, which grows with each holder and never changes for one. The resource should
   * refuse lower ones.
   */
  long token();

  /**
   * False after the release, once its node stops waiting for it in a leave, or once the lock is
   * known to be lost after a split or pause.
   */
  boolean isHeld();

  /** Releases this acquisition. Further calls do nothing. */
  @Override
  void close();
}
