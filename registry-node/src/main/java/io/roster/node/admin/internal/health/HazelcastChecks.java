package io.roster.node.admin.internal.health;

import io.roster.net.internal.Waits;
import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView.Check;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.internal.NodeParts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The checks of {@code roster doctor} that concern the Hazelcast members of all nodes. */
public record HazelcastChecks(NodeParts parts) {

  /** A copy can lag for a moment, and a member that hangs must not hold the doctor. */
  private static final Duration COPIES_WAIT = Duration.ofSeconds(2);

  private static final Duration COPIES_POLL = Duration.ofMillis(100);

  /** With a database, Hazelcast holds only names, which their owners restore. */
  public List<Check> examine() {
    return parts.hasDatabase() ? List.of(versions()) : List.of(versions(), copies());
  }

  private Check versions() {
    if (!parts.arbiter().isNeeded()) {
      return new Check("versions equal", true, NodeReadiness.NOT_NEEDED);
    }
    var members = parts.membership().members();
    return new Check(
        "versions equal", !HazelcastVersion.areMixed(members), HazelcastVersion.describe(members));
  }

  private Check copies() {
    if (!parts.arbiter().isNeeded()) {
      return new Check("all copies", true, "the cluster has no workers");
    }
    if (SickNodes.of(parts.system()).isExcluded(parts.system().node().name())) {
      return new Check("all copies", true, Doctor.WARNING + "this node is set aside; ask another");
    }
    boolean isComplete =
        CompletableFuture.supplyAsync(
                () ->
                    Waits.pollUninterruptibly(
                        parts.arbiter()::hasAllCopies, COPIES_POLL, COPIES_WAIT),
                task -> Thread.ofPlatform().daemon().name("doctor-copies").start(task))
            .exceptionally(_ -> false) // the member has stopped meanwhile
            .completeOnTimeout(false, COPIES_WAIT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!isComplete) {
      return new Check(
          "all copies", false, "copies are missing or moving, so a crash now could lose states");
    }
    return new Check(
        "all copies",
        true,
        parts.arbiter().members().size() > 1
            ? "every state has its copies on other nodes"
            : "there is no other node that could hold a copy");
  }
}
