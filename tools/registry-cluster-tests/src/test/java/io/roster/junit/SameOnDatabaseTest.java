package io.roster.junit;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The same worker code behaves the same with a database. */
@SuppressWarnings("ClassCanBeStatic") // JUnit's nested classes
@Tag("slow")
class SameOnDatabaseTest {

  private static final String STORE = "roster.test.store";

  @BeforeAll
  static void useDatabase() {
    System.setProperty(STORE, RosterCluster.DATABASE);
  }

  @AfterAll
  static void useMemory() {
    System.clearProperty(STORE);
  }

  @Nested
  class ClusterClock extends ClusterClockTest {}

  @Nested
  class DurableTimers extends DurableTimersTest {}

  @Nested
  class ExactlyOnceCalls extends ExactlyOnceCallsTest {}

  @Nested
  class FindingWorkers extends FindingWorkersTest {}

  @Nested
  class ReliableSends extends ReliableSendsTest {}

  @Nested
  class StateVersions extends StateVersionsTest {}

  @Nested
  class HandlerFailure extends HandlerFailureTest {}

  @Nested
  class NodeWorkerRef extends NodeWorkerRefTest {}

  @Nested
  class SlowHandler extends SlowHandlerTest {}

  @Nested
  class WorkerContext extends WorkerContextTest {}

  @Nested
  class WorkersGuide extends WorkersGuideTest {}

  @Nested
  class WorkersWithIds extends WorkersWithIdsTest {}
}
