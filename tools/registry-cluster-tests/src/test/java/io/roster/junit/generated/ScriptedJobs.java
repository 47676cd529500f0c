package io.roster.junit.generated;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.CurrentSystem;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.generated.History.JobEnded;
import io.roster.junit.generated.History.JobGivenUp;
import io.roster.junit.generated.History.JobRan;
import io.roster.junit.generated.Script.Way;
import io.roster.junit.generated.ScriptedWorker.Tell;
import io.roster.worker.JobContext;
import io.roster.worker.JobType;
import io.roster.worker.ModuleContext;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The job types of a script. A job takes time, may fail, and ends with its input either way.
 * Thread-safe.
 */
final class ScriptedJobs {

  static final int RUNNING_MAX = 2;

  /** What the first nodes expect as the input of a {@link Way#NEWER_JOB}. */
  record OldInput(String text) {}

  /** The nodes that a fatal job has struck. All their attempts hang until the runner kills them. */
  final Set<NodeId> doomed = ConcurrentHashMap.newKeySet();

  /** Otherwise a fatal job is harmless. */
  volatile boolean mayCrash;

  /** Whether the nodes that start from now on can read the input of a {@link Way#NEWER_JOB}. */
  volatile boolean isDeployed;

  private final JobType<Tell, Tell> plain = define("slow").withKeepOnDelete();
  private final JobType<Tell, Tell> owned = define("owned");
  private final JobType<Tell, Tell> newer = define("newer").withKeepOnDelete();

  private final History history;

  ScriptedJobs(History history) {
    this.history = history;
  }

  private JobType<Tell, Tell> define(String alias) {
    return JobType.of(alias, Tell.class, Tell.class, this::run, this::giveUp)
        .withRunningMax(RUNNING_MAX)
        .withRetries(2, Duration.ofSeconds(1));
  }

  void install(ModuleContext context) {
    JobType<OldInput, Tell> older =
        JobType.of(
                "newer", OldInput.class, Tell.class, (_, it) -> misread(it), (it, _) -> misread(it))
            .withKeepOnDelete();
    context.job(plain).job(owned).job(isDeployed ? newer : older);
  }

  JobType<Tell, Tell> typeOf(Way way) {
    return switch (way) {
      case OWNED_JOB -> owned;
      case NEWER_JOB -> newer;
      default -> plain;
    };
  }

  private Tell run(JobContext job, Tell tell) {
    ProcessSystem system = CurrentSystem.get();
    Way way = history.sent(tell.id()).way();
    NodeId node = system.node();
    JobRan ran =
        history.add(
            at -> new JobRan(at, tell.id(), job.key(), typeOf(way).name(), node, job.attempt()));
    boolean hasReturned = false;
    try {
      if (way == Way.FATAL_JOB && mayCrash) {
        doomed.add(node);
      }
      Pid self = system.self();
      do {
        Delays.pass(system, 300);
      } while (doomed.contains(node) && system.isAlive(self));
      if (job.attempt() <= tell.id() % 3) {
        throw new Interpreter.ScriptedFailure();
      }
      hasReturned = true;
      return tell;
    } finally {
      boolean outcome = hasReturned;
      history.add(at -> new JobEnded(at, ran.at(), outcome));
    }
  }

  private Tell giveUp(Tell tell, String reason) {
    history.add(at -> new JobGivenUp(at, tell.id(), reason));
    return tell;
  }

  private Tell misread(OldInput input) {
    history.expect(false, "old code does not get a new input", input);
    throw new Interpreter.ScriptedFailure();
  }
}
