package io.roster.node.fleet.internal.host.job;

import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Runs the jobs of all types on this node. Confined to the part, unless a method says otherwise.
 */
public final class Jobs {

  /** Begins the alias of each type of workers that keep jobs. */
  public static final String PREFIX = "job.";

  private final JobPorts ports;
  private final StuckJobs stuck;
  private final List<JobQueue> queues = new CopyOnWriteArrayList<>();

  /** Present while the node is drained: until when it waits for running attempts. */
  private OptionalLong waitNanos = OptionalLong.empty();

  public Jobs(JobPorts ports) {
    this.ports = ports;
    stuck = new StuckJobs(ports);
  }

  /**
   * Returns the type of the workers that keep these jobs, which has to be registered. Thread-safe.
   *
   * @throws IllegalArgumentException if the type's input cannot be encoded
   */
  public WorkerType<?, ?, ?> add(JobType<?, ?> type) {
    WorkerTypes types = ports.services().types();
    types.codec().requireEncodable(type);
    try {
      types.codec().addResultType(type);
    } catch (IllegalArgumentException e) {
      ports.services().warnings().warnOnce(type.name(), "result type", e::getMessage);
    }
    var queue = new JobQueue(type, ports, () -> waitNanos.isPresent());
    queues.add(queue);
    return queue.keepers();
  }

  /** One for each registered type. Thread-safe. */
  public List<JobCounts> counts() {
    return queues.stream().map(JobQueue::counts).toList();
  }

  public void tick() {
    queues.forEach(JobQueue::tick);
    if (waitNanos.isEmpty() && ports.canStore().getAsBoolean()) {
      startSome();
      stuck.tick(counts());
    }
  }

  private void startSome() {
    if (queues.stream().anyMatch(JobQueue::runsAlone)) {
      return;
    }
    JobQueue withSuspect = queues.stream().filter(JobQueue::hasSuspect).findFirst().orElse(null);
    if (withSuspect == null) {
      queues.forEach(JobQueue::startWaiting);
    } else if (queues.stream().allMatch(JobQueue::isIdle)) {
      withSuspect.startSuspect();
    }
  }

  /** A worker that has started jobs which end with this life of it may be deleted. Thread-safe. */
  public void onDeleting(Addressee owner, long life) {
    ports.loop().execute(() -> queues.forEach(queue -> queue.onDeleting(owner, life)));
  }

  // Leaving

  /** Starts no further attempts. The last tenth of the time is for the shards of the others. */
  public void drainWithin(Duration timeout) {
    long nanos = TimeUnit.NANOSECONDS.convert(timeout);
    waitNanos = OptionalLong.of(ports.loop().nowNanos() + nanos / 10 * 9);
    queues.forEach(JobQueue::onLeaving);
  }

  public void undrain() {
    waitNanos = OptionalLong.empty();
  }

  /** Whether the drain waits for an attempt. */
  public boolean areAwaited() {
    return isWaiting() && !queues.stream().allMatch(JobQueue::isIdle);
  }

  /** Whether the drain keeps a shard for an attempt. There may be no other node for its result. */
  public boolean awaitsAttemptIn(ShardId shard) {
    return isWaiting() && queues.stream().anyMatch(queue -> queue.runsIn(shard));
  }

  private boolean isWaiting() {
    return waitNanos.isPresent() && ports.loop().nowNanos() - waitNanos.getAsLong() < 0;
  }
}
