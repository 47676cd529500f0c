package io.roster.net.codec.internal.layout;

import io.roster.net.codec.internal.layout.TypeChange.Verdict;

/** What the values of a type are for, which decides how much a change matters. */
public enum TypeUse {
  /** Stored, and written again by the code that reads it. */
  STATE,
  /** A state of an earlier version, which only the new build must read. */
  MIGRATED_STATE,
  /** Stored once, as the arguments of a worker and the input of a job are. */
  STORED,
  /** Sent, and also stored by a durable timer or a reliable send. */
  MESSAGE,
  /** A reply, or the argument or result of a function. */
  CALL;

  /** Which build cannot read the values of the other, from best to worst. */
  enum Harm {
    NONE,
    OLD_FAILS_ON_NEW_VALUES,
    OLD_FAILS,
    NEW_FAILS
  }

  Verdict verdictOf(Harm harm) {
    return switch (harm) {
      case NONE -> Verdict.SAFE;
      case OLD_FAILS_ON_NEW_VALUES -> Verdict.SAFE_ONLY_IN_TWO_STEPS;
      case OLD_FAILS -> isSent() ? Verdict.BREAKS_CALLS : Verdict.NO_ROLLBACK;
      case NEW_FAILS -> this == CALL ? Verdict.BREAKS_CALLS : Verdict.BREAKS_STORED_DATA;
    };
  }

  boolean isSent() {
    return this == MESSAGE || this == CALL;
  }

  /** The remedy that fits any change. It follows an "or". */
  String lastResort() {
    return switch (this) {
      case STATE -> "use withVersion and withMigration";
      case MIGRATED_STATE -> "give withMigration the class as it was";
      case STORED -> "add a new type beside the old one";
      case MESSAGE, CALL -> "add a new message beside the old one";
    };
  }
}
