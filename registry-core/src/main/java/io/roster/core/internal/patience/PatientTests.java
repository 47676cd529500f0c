package io.roster.core.internal.patience;

import java.time.Duration;
import java.util.Optional;

/**
 * All that the system property {@code roster.patient} changes. Roster's own tests set it, so that a
 * stalled machine causes no failover. Without it, the shipped values apply.
 */
public final class PatientTests {
  private static final String PROPERTY = "roster.patient";
  private static final boolean IS_ON = Boolean.getBoolean(PROPERTY);

  private PatientTests() {}

  /**
   * The preset {@code loopback} suspects a silent node for at least 10 s. A closed port is still
   * detected at once. A test of failure detection chooses the preset {@code lan}, which is patient
   * only in the gossip drill's kill.
   */
  public static Optional<Integer> suspicionMultiplier() {
    return IS_ON ? Optional.of(50) : Optional.empty();
  }

  /** No node counts as slow or flapping, unless a test sets the property {@code roster.judge}. */
  public static Duration healthUnit(Duration shipped) {
    return IS_ON && !Boolean.getBoolean("roster.judge") ? Duration.ofMinutes(1) : shipped;
  }

  /** The default timeout of the store. A test of a failing store sets its own. */
  public static Duration storeTimeout(Duration shipped) {
    return IS_ON ? Duration.ofSeconds(30) : shipped;
  }

  /** How long a leaving node waits for the release of its own leases. */
  public static Duration releaseTimeout(Duration shipped) {
    return IS_ON ? Duration.ofSeconds(30) : shipped;
  }

  /** How long a caller waits for work on files before it continues without the result. */
  public static Duration diskWait(Duration shipped) {
    return IS_ON ? Duration.ofMinutes(1) : shipped;
  }

  /** Loggers bypass their queue, so that a test can read a line at once. */
  public static boolean logsDirectly() {
    return IS_ON;
  }

  /** Passes this JVM's choice on to a child JVM. */
  public static String jvmOption() {
    return "-D" + PROPERTY + "=" + IS_ON;
  }
}
