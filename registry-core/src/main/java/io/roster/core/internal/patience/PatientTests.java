package io.roster.core.internal.patience;

/** The system property with which Roster's own tests outlast a stalled machine. */
public final class PatientTests {
  public static final String PROPERTY = "roster.patient";
  public static final boolean IS_ON = Boolean.getBoolean(PROPERTY);

  private PatientTests() {}
}
