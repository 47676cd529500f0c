package io.roster.junit.generated;

import io.roster.core.identity.NodeId;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.generated.ScriptedWorker.Tell;
import io.roster.worker.JobContext;
import io.roster.worker.JobType;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** The job type of a script. A job takes time, may fail, and ends with its input either way. */
final class ScriptedJobs {

  private static final int RUNNING_MAX = 2;

  final JobType<Tell, Tell> type =
      JobType.of("slow", Tell.class, Tell.class, this::run, (tell, _) -> tell)
          .withRunningMax(RUNNING_MAX)
          .withRetries(2, Duration.ofSeconds(1));

  private final Map<NodeId, Semaphore> room = new ConcurrentHashMap<>();
  private final History history;
  private final Collection<ProcessSystem> systems;

  ScriptedJobs(History history, Collection<ProcessSystem> systems) {
    this.systems = systems;
    this.history = history;
  }

  private Tell run(JobContext job, Tell tell) {
    ProcessSystem system =
        systems.stream().filter(it -> it.current().isPresent()).findAny().orElseThrow();
    history.add(at -> new History.JobRan(at, tell.id(), job.key()));
    Semaphore own = room.computeIfAbsent(system.node(), _ -> new Semaphore(RUNNING_MAX));
    history.expect(own.tryAcquire(), "a node runs only so many jobs", tell);
    try {
      Delays.pass(system, 300);
    } finally {
      own.release();
    }
    if (job.attempt() <= tell.id() % 3) {
      throw new Interpreter.ScriptedFailure();
    }
    return tell;
  }
}
