package io.roster.node.config.internal;

import io.roster.core.internal.patience.PatientTests;
import io.roster.net.membership.GossipOptions;
import java.time.Duration;

/**
 * The long timeouts of Roster's own tests, with which a stalled machine causes no failover. The
 * build turns them on with a system property. A test of failure detection chooses the preset {@code
 * lan} or a store timeout of its own.
 */
public final class TestTimeouts {

  private static final boolean IS_ON = PatientTests.IS_ON;

  private TestTimeouts() {}

  /** Suspects a silent node for at least 10 s. A closed port is still detected at once. */
  public static GossipOptions gossip(GossipOptions usual) {
    return IS_ON ? usual.withSuspicionMultiplier(50) : usual;
  }

  public static Duration store(Duration usual) {
    return IS_ON ? Duration.ofSeconds(30) : usual;
  }

  /** For the releases of a node that leaves. */
  public static Duration release(Duration usual) {
    return IS_ON ? Duration.ofSeconds(30) : usual;
  }

  /**
   * Finds no node slow or flapping, unless a test of that sets the property {@code roster.judge}.
   */
  public static Duration health(Duration usual) {
    return IS_ON && !Boolean.getBoolean("roster.judge") ? Duration.ofMinutes(1) : usual;
  }

  /** Passes this JVM's choice on to a child JVM. */
  public static String jvmOption() {
    return "-D" + PatientTests.PROPERTY + "=" + IS_ON;
  }
}
