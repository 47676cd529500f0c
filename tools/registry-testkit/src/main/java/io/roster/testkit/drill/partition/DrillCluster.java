package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Split;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The cluster under test in a partition drill. Outcomes go to its {@link History}. Node numbers
 * start at 1.
 */
public interface DrillCluster extends AutoCloseable {

  /** Waits until every node is ready and sees all others. */
  void awaitWhole(Duration within) throws InterruptedException;

  /** Starts a process that registers the name. */
  void claim(ObservedClaim claim);

  /** Makes the claim's process release its name. */
  void remove(ObservedClaim claim);

  /** Each node's current replica, as a map from name to pid. */
  Map<Integer, Map<String, String>> replicas() throws InterruptedException;

  /** The ids of the claims whose processes are alive. */
  Set<Integer> alive() throws InterruptedException;

  void split(Split split);

  void heal();

  @Override
  void close();
}
