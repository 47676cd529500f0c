package io.roster.node.locks;

/** One acquisition of a lock. Thread-safe. */
public interface HeldLock extends AutoCloseable {

  /**
   * The fencing token: greater than that of every earlier holder. Pass it to the resource, which
   * should refuse lower ones.
   */
  long token();

  /** False once it is released, or this node knows that it was lost in a split or a pause. */
  boolean isHeld();

  /** Releases this acquisition. Further calls do nothing. */
  @Override
  void close();
}
