package io.roster.testkit.gossip;

import java.util.function.Supplier;

/** The invariants of gossip. */
enum Invariant {
  /** Only a member changes its version. */
  I1,
  /** A view is the merge of all received information. */
  I2,
  /** After convergence, exactly the running nodes are up. */
  I3,
  /** A member returns only with a newer version or incarnation. */
  I4,
  /** A suspect is notified. */
  I5,
  /** After convergence, all views are equal. */
  I6,
  /** State and traffic are bounded. */
  I7,
  /** Every accuser counts once. */
  I8,
  /** Unknown addresses get no rumors, and no more bytes than they sent. */
  I9,
  /** Of two processes with one name, the later incarnation survives. */
  I10,
  /** The wall clock has no effect. */
  I11,
  /** Up and down alternate. */
  I12;

  void require(boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      throw new AssertionError(this + ": " + otherwise.get());
    }
  }
}
