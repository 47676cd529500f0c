package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.JobPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Gives the jobs of one type their places on this node. Confined to the part.
 *
 * <p>The real queue is the store's index of ready jobs, which this class scans regularly. A job
 * also announces itself, which spares it the wait for a scan. It stays ready until its outcome is
 * stored, so after a crash its next node finds it in the same way.
 */
final class JobQueue {

  private static final Logger LOG = Loggers.of(JobQueue.class);

  /** For waiting jobs, and again for unreadable ones. They take about 2% of the heap. */
  private static final int KEYS_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 10_000, 2_000, 100_000);

  /** Further attempts keep their places after their timeout. */
  private static final int ABANDONED_MAX = 100;

  /** The next attempt need not wait for the write of the last one's outcome. */
  private static final int REPORTS_PER_PLACE = 1;

  private static final Duration PROBE_DELAY = Duration.ofSeconds(1);

  private static final int FEW_KEYS = 1_000;
  private static final Duration SCAN = Duration.ofSeconds(1);

  /** While it knows enough jobs, a scan can only find those that have come from another node. */
  private static final Duration RARE_SCAN = Duration.ofSeconds(10);

  /** A scan reads the rows of all jobs that the queue has no room for. */
  private static final Duration FULL_SCAN = Duration.ofSeconds(60);

  private final JobPorts ports;
  private final ShardLoop loop;
  private final JobPolicy policy;
  private final JobCalls calls;
  private final JobSearch search;
  private final JobMeters meters;
  private final JobCode<?, ?> code;
  private final BooleanSupplier isLeaving;

  private final JobTurns waiting = new JobTurns(KEYS_MAX);
  private final Map<String, JobRun> runs = new HashMap<>();

  /** They wait until the node runs nothing else. No other job is taken meanwhile. */
  private final SequencedSet<String> suspects = new LinkedHashSet<>();

  /**
   * The code of a node never changes, so it does not try these jobs again, with one exception.
   * Other nodes find such a job only by its mark in the store. An attempt removes the mark, even if
   * its node then crashes. So the node on which the job belongs tries again if the mark is gone,
   * which restores the mark. If all nodes did that, each try could cause further ones.
   */
  private final Set<String> unreadable = new HashSet<>();

  /** How many of those belong here. */
  private int ownUnreadable;

  /** How many attempts go on after their timeout. */
  private int overdue;

  /** The nodes that share the type's jobs. */
  private List<NodeId> ring = List.of();

  private boolean isRingNew;
  private boolean isScanning;
  private long scanNanos;
  private long foreignScanNanos;

  JobQueue(JobType<?, ?> type, JobPorts ports, BooleanSupplier isLeaving) {
    this.ports = ports;
    this.isLeaving = isLeaving;
    loop = ports.loop();
    policy = type.policy();
    code = new JobCode<>(type, ports.services().types());
    calls = new JobCalls(ports, JobWorker.typeOf(code, new Host()));
    search = new JobSearch(calls);
    meters = new JobMeters(ports.services().meters().registry, type.name());
    scanNanos = loop.nowNanos();
    foreignScanNanos = scanNanos;
  }

  /** The type of the workers that keep its jobs. */
  WorkerType<?, ?, ?> keepers() {
    return calls.keepers();
  }

  /** As of the last tick. Thread-safe. */
  JobCounts counts() {
    return meters.counts;
  }

  // Places

  /** Attempts after their timeout do not count. */
  boolean isIdle() {
    return runs.isEmpty();
  }

  boolean runsIn(ShardId shard) {
    return shard.name().equals(keepers().alias())
        && runs.keySet().stream().map(calls::shardOf).anyMatch(shard::equals);
  }

  boolean runsAlone() {
    return runs.size() == 1 && runs.values().iterator().next().isAlone;
  }

  /** Whether a suspect job could start if the node ran nothing else. */
  boolean hasSuspect() {
    return !suspects.isEmpty() && places() > 0;
  }

  private int places() {
    int abandoned = policy.abandonsAtTimeout() ? Math.min(overdue, ABANDONED_MAX) : 0;
    return policy.runningMax() - (overdue - abandoned);
  }

  void startSuspect() {
    start(suspects.removeFirst(), true);
  }

  void startWaiting() {
    long room =
        Math.min(
            places() - runs.values().stream().filter(JobRun::needsPlace).count(),
            policy.runningMax() * (1L + REPORTS_PER_PLACE) - runs.size());
    while (room > 0 && waiting.hasNext()) {
      JobTurns.Entry next = waiting.poll().orElseThrow();
      if (!next.isUnreadable() || unreadable.size() < KEYS_MAX) {
        start(next.key(), false);
        room--;
      }
    }
  }

  private void start(String key, boolean isAlone) {
    var run = new JobRun(this, code, calls, meters, key, isAlone);
    runs.put(key, run);
    run.take();
  }

  /** Asks a silent owner without using a place, which each of its jobs would hold while it asks. */
  private void probeLater(Addressee owner, long life) {
    Runnable probe =
        () ->
            calls.probe(
                owner,
                life,
                found -> {
                  if (found == JobCalls.Owner.UNKNOWN && waiting.hasPausedJobs(owner.worker())) {
                    probeLater(owner, life);
                  } else {
                    waiting.resume(owner.worker());
                  }
                });
    var _ = loop.part().after(PROBE_DELAY, probe);
  }

  void onLeaving() {
    runs.values().forEach(JobRun::onLeaving);
  }

  /** Ends the jobs of an owner early. Each of them would also find out before its next attempt. */
  void onDeleting(Addressee owner, long life) {
    if (policy.cancelsOnDelete()) {
      calls.probe(
          owner,
          life,
          found -> {
            if (found == JobCalls.Owner.DELETED) {
              var _ = search.forEachPage(JobTags.ofLife(life), this::cancelAll);
            }
          });
    }
  }

  private CompletableFuture<?> cancelAll(List<String> keys) {
    return CompletableFuture.allOf(
        keys.stream().map(this::cancel).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> cancel(String key) {
    var done = new CompletableFuture<Boolean>();
    calls.report(key, 1, JobMessage.Cancel::new, done::complete);
    return done;
  }

  // Finding jobs

  void tick() {
    List<NodeId> nodes = ports.placement().nodesOf(keepers().alias());
    if (!nodes.equals(ring)) {
      ring = nodes;
      isRingNew = true;
      waiting.retain(calls::belongsHere);
      suspects.removeIf(key -> !calls.belongsHere(key));
    }
    long now = loop.nowNanos();
    if (!isScanning
        && now - scanNanos >= scanInterval().toNanos()
        && ring.contains(ports.system().node())
        && ports.canStore().getAsBoolean()) {
      scan(now);
    }
    meters.counts =
        new JobCounts(
            keepers().alias(),
            waiting.size() + suspects.size(),
            (int) runs.values().stream().filter(JobRun::isRunning).count(),
            overdue,
            ownUnreadable,
            places() <= 0);
  }

  private Duration scanInterval() {
    if (isRingNew || waiting.size() + unreadable.size() < FEW_KEYS) {
      return SCAN;
    }
    return waiting.size() < KEYS_MAX / 2 ? RARE_SCAN : FULL_SCAN;
  }

  private void scan(long now) {
    isScanning = true;
    isRingNew = false;
    scanNanos = now;
    // This node may have the code that another one lacks.
    boolean helpsOthers = ring.size() > 1 && now - foreignScanNanos >= RARE_SCAN.toNanos();
    foreignScanNanos = helpsOthers ? now : foreignScanNanos;
    var outdated = new HashSet<>(unreadable);
    outdated.removeAll(runs.keySet()); // their marks are still to be stored
    // A full store takes no marks, so each scan would cause another try.
    boolean restoresMarks = !outdated.isEmpty() && !ports.isFull().getAsBoolean();
    var _ =
        search
            .forEachPage(
                JobTags.READY,
                keys -> {
                  keys.stream()
                      .filter(it -> !restoresMarks || !calls.belongsHere(it))
                      .forEach(outdated::remove);
                  return offer(keys, true);
                })
            .thenCompose(_ -> scanMarked(outdated, helpsOthers))
            .thenRun(
                () -> {
                  unreadable.removeAll(outdated);
                  ownUnreadable = (int) unreadable.stream().filter(calls::belongsHere).count();
                })
            .whenComplete((_, _) -> isScanning = false);
  }

  /**
   * Reads the keys of the jobs that are marked as unreadable, and removes them from {@code
   * outdated}. With {@code helpsOthers}, it also queues those that belong on other nodes.
   */
  private CompletableFuture<Boolean> scanMarked(Set<String> outdated, boolean helpsOthers) {
    if (outdated.isEmpty() && !helpsOthers) {
      return CompletableFuture.completedFuture(true);
    }
    return search.forEachPage(
        JobTags.UNREADABLE,
        keys -> {
          keys.forEach(outdated::remove);
          return offer(helpsOthers ? keys : List.of(), false);
        });
  }

  private CompletableFuture<?> offer(List<String> keys, boolean areOwn) {
    return search
        .waitingOf(
            keys.stream().filter(it -> isNew(it) && calls.belongsHere(it) == areOwn).toList())
        .thenAccept(
            found ->
                found.stream()
                    .filter(it -> isNew(it.key()) && calls.belongsHere(it.key()) == areOwn)
                    .forEach(waiting::add));
  }

  private boolean isNew(String key) {
    return !waiting.contains(key)
        && !runs.containsKey(key)
        && !suspects.contains(key)
        && !unreadable.contains(key);
  }

  // What a run asks and reports

  boolean isLeaving() {
    return isLeaving.getAsBoolean();
  }

  /** Its outcome is stored, or will not be. Called once. */
  void onReported(JobRun run) {
    runs.remove(run.key, run);
  }

  /** Its code goes on after the timeout, or has ended after that. */
  void onOverdue(boolean isOverdue) {
    overdue += isOverdue ? 1 : -1;
  }

  /** The owner has not said whether it still exists. */
  void onSilent(Addressee owner, long life) {
    if (waiting.pause(owner.worker())) {
      probeLater(owner, life);
    }
  }

  void onSuspect(String key) {
    suspects.add(key);
  }

  void onUnreadable(String key) {
    if (unreadable.size() < KEYS_MAX && unreadable.add(key) && calls.belongsHere(key)) {
      ownUnreadable++;
    }
  }

  private final class Host implements JobWorker.Host {

    @Override
    public boolean isUp(NodeId node) {
      return ports.side().contains(node);
    }

    @Override
    public void onReady(JobTurns.Entry job) {
      if (calls.belongsHere(job.key())) {
        loop.execute(
            () -> {
              unreadable.remove(job.key()); // another node has tried it since
              if (isNew(job.key())) {
                waiting.add(job);
              }
            });
      }
    }

    @Override
    public void onCancelled(String key) {
      loop.execute(
          () -> {
            waiting.remove(key);
            JobRun run = runs.get(key);
            if (run != null) {
              run.cancel();
            }
          });
    }

    @Override
    public void onGivenUp(String key, String reason) {
      meters.givenUp.increment();
      String text = "%s is given up: %s".formatted(calls.keepers().nameOf(key), reason);
      ports.log().warn(LOG, keepers().alias() + " given up", text, null);
    }
  }
}
