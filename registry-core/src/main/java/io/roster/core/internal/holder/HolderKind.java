package io.roster.core.internal.holder;

import java.util.Locale;

/** The kinds of code that hold a name or a lock, with the words for one that does not end. */
public enum HolderKind {
  PROCESS(
      "ran on for %s after its process had exited",
      "Let ProcessExited and InterruptedException end the code, and do long work in short steps"),
  LEADER(
      "ran on for %s after its term had ended",
      "A leader must return when it is interrupted, so let InterruptedException end the code"),
  LOCK(
      "kept the lock open for %s after it was lost",
      "Check isHeld() during long work, and close the lock when that is false"),
  LEASE_LOCK(
      "kept the lock open for %s after its lease had ended",
      "Check isAlive() during long work, and unlock in a finally block");

  public final String remedy;
  private final String offence;

  HolderKind(String offence, String remedy) {
    this.offence = offence;
    this.remedy = remedy;
  }

  /** Continues a sentence whose subject is the holder. */
  public String offence(long millis) {
    return offence.formatted(String.format(Locale.ROOT, "%.1f s", millis / 1e3));
  }

  /** One of {@code process}, {@code leader} and {@code lock}. */
  public String label() {
    return (this == LEASE_LOCK ? LOCK : this).name().toLowerCase(Locale.ROOT);
  }

  /** The subject of such a sentence. {@code names} is empty for a process without any. */
  public String subject(String code, String names) {
    return switch (this) {
      case PROCESS -> names.isEmpty() ? code : "the owner of " + names + ", " + code + ",";
      case LEADER -> "the leader of " + names;
      case LOCK, LEASE_LOCK -> "the holder of " + names;
    };
  }
}
