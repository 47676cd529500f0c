package io.roster.testkit.drill.internal.sick;

import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.JvmHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import java.time.Duration;

/** What is wrong with the sick node. */
public enum SickFault {
  /** It loses 30 % of its packets in each direction. Needs network namespaces. */
  LOSS,
  /** Its network is down for 3 s, and then up for 3 s. */
  FLAP,
  /** It runs only for a tenth of each second. */
  SLOW;

  /** Runs one period of the fault. {@code around} has the sick node alone on one side. */
  void strike(JvmHosts hosts, JvmNode sick, Split around) throws InterruptedException {
    switch (this) {
      case LOSS -> {
        ((NetnsHosts) hosts).network().lose(around.dropped(), 30);
        Thread.sleep(Duration.ofSeconds(1));
      }
      case FLAP -> {
        hosts.split(around);
        Thread.sleep(Duration.ofSeconds(3));
        hosts.heal();
        Thread.sleep(Duration.ofSeconds(3));
      }
      case SLOW -> slowForASecond(sick);
    }
  }

  /** One period of {@link #SLOW}. */
  public static void slowForASecond(JvmNode sick) throws InterruptedException {
    sick.pause();
    Thread.sleep(Duration.ofMillis(900));
    sick.resume();
    Thread.sleep(Duration.ofMillis(100));
  }
}
