package io.roster.net.codec.internal.layout;

import java.util.Locale;

/**
 * A difference between the types of two builds of an application.
 *
 * @param subject what has the type, such as {@code state of cart}
 * @param where the class or its member, such as {@code Item.price}; empty for the whole subject
 * @param remedy empty if there is nothing to do
 */
public record TypeChange(
    Verdict verdict, String subject, String where, String change, String remedy) {

  /** What a change means for a rolling deploy and its rollback, from best to worst. */
  public enum Verdict {
    SAFE,
    /** The old build fails on a value that the new one need not use yet. */
    SAFE_ONLY_IN_TWO_STEPS,
    /** The new build reads all, but stores what the old one refuses or loses. */
    NO_ROLLBACK,
    /** Calls between the builds fail or are misread. */
    BREAKS_CALLS,
    /** The new build refuses or misreads what the old one may have stored. */
    BREAKS_STORED_DATA;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }
}
