package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.FailureLog;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.process.NodeWorkerContext;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.routing.ShardAddresses;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.shard.ShardNode;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the jobs of one type that belong on this node, oldest first, and only so many at a time.
 * Confined to the part.
 *
 * <p>The real queue is the store's index of ready jobs. This class knows only the first keys, from
 * regular scans. A job also announces itself, which spares it the wait for a scan. It stays ready
 * until its outcome is stored, so after a crash its next node finds it in the same way.
 */
public final class JobQueue {

  private static final Logger LOG = LoggerFactory.getLogger(JobQueue.class);

  private static final int WAITING_MAX = 2_000;
  private static final int PAGE = 1_000;
  private static final Duration SCAN = Duration.ofSeconds(1);

  /**
   * While it knows enough jobs, a scan can only find older ones that have come from another node.
   */
  private static final Duration RARE_SCAN = Duration.ofSeconds(10);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

  /** A full store refuses a failure. The job then stays ready, and may yet succeed. */
  private static final int FAILURE_REPORTS_MAX = 30;

  /** What the queues of a node share. {@code canStore} tells whether workers can store changes. */
  public record Ports(
      ProcessSystem system,
      ShardNode node,
      ShardLoop loop,
      StoreLanes lanes,
      Envelopes envelopes,
      ShardAddresses addresses,
      NodeWorkerContext.Services services,
      BooleanSupplier canStore) {}

  private final Ports ports;
  private final JobCode<?, ?> code;
  private final WorkerType<?, ?, ?> workers;

  private final NavigableSet<String> waiting = new TreeSet<>();

  /** From the question whether a job is ready, until its outcome is stored. */
  private final Set<String> running = new HashSet<>();

  private long scanNanos;
  private boolean isScanning;

  /** Throws {@link IllegalArgumentException} if the type's input cannot be encoded. */
  public JobQueue(JobType<?, ?> type, Ports ports) {
    this.ports = ports;
    code = new JobCode<>(type, ports.services.types());
    code.types().codec().requireEncodable(type.input(), type + ": its input cannot be stored. ");
    workers = JobWorker.typeOf(code, key -> ports.loop.execute(() -> add(key)));
    scanNanos = ports.loop.nowNanos();
  }

  /** The type of the workers that keep its jobs. */
  public WorkerType<?, ?, ?> workers() {
    return workers;
  }

  public void tick() {
    if (!ports.canStore.getAsBoolean()) {
      return;
    }
    while (!waiting.isEmpty() && running.size() < code.type().policy().runningMax()) {
      String key = waiting.removeFirst();
      if (belongsHere(key) && running.add(key)) {
        this.<Optional<JobMessage.Attempt>>call(
            key, JobMessage.Take::new, reply -> onTaken(key, reply.flatMap(it -> it)));
      }
    }
    Duration interval = waiting.size() < WAITING_MAX / 2 ? SCAN : RARE_SCAN;
    if (!isScanning && ports.loop.nowNanos() - scanNanos >= interval.toNanos()) {
      scanNanos = ports.loop.nowNanos();
      if (code.types().runnable().contains(workers.alias())) {
        scan("");
      }
    }
  }

  private void add(String key) {
    if (!running.contains(key) && waiting.add(key) && waiting.size() > WAITING_MAX) {
      waiting.removeLast();
    }
  }

  private void scan(String after) {
    isScanning = true;
    String label = Labels.tag(workers.alias(), JobWorker.READY);
    var _ =
        ports
            .lanes
            .search(store -> store.labelled(label, after, PAGE))
            .exceptionally(_ -> List.of())
            .thenAccept(this::onPage);
  }

  private void onPage(List<ProcessName> page) {
    isScanning = false;
    List<String> keys = page.stream().flatMap(name -> workers.idOf(name).stream()).toList();
    keys.stream().filter(this::belongsHere).forEach(this::add);
    if (page.size() == PAGE
        && (waiting.size() < WAITING_MAX || keys.getLast().compareTo(waiting.last()) < 0)) {
      scan(page.getLast().value());
    }
  }

  private void onTaken(String key, Optional<JobMessage.Attempt> taken) {
    if (taken.isEmpty() || !belongsHere(key) || !ports.canStore.getAsBoolean()) {
      running.remove(key);
      return;
    }
    var attempt = new JobAttempt(ports.system, ports.services, code, key, taken.get());
    try {
      ThreadContext.runOutsideProcess(
          () -> attempt.start(outcome -> ports.loop.execute(() -> onEnded(attempt, outcome))));
    } catch (RuntimeException e) {
      running.remove(key);
      warn(key, "cannot start, and stays ready", e);
    }
  }

  private void onEnded(JobAttempt attempt, JobAttempt.Outcome outcome) {
    String key = attempt.key();
    switch (outcome) {
      case JobAttempt.Outcome.Returned(Packed result) ->
          report(key, Integer.MAX_VALUE, reply -> new JobMessage.Succeeded(result, reply));
      // Its new node runs it again. The cause may be that this one stops.
      case JobAttempt.Outcome.Threw _ when !belongsHere(key) -> running.remove(key);
      case JobAttempt.Outcome.Threw(Throwable thrown) -> {
        int attemptsMax = code.type().policy().retries().attemptsMax();
        warn(key, "attempt %d of %d failed".formatted(attempt.attempt(), attemptsMax), thrown);
        String reason = DeadLetter.storable(thrown.toString());
        report(
            key,
            FAILURE_REPORTS_MAX,
            reply -> new JobMessage.Failed(attempt.attempt(), reason, reply));
      }
    }
  }

  private void warn(String key, String what, Throwable thrown) {
    String text = "%s: %s: %s".formatted(workers.nameOf(key), what, thrown);
    FailureLog.of(ports.system).warn(LOG, workers.alias(), text, thrown);
  }

  private void report(String key, int triesMax, Function<ReplyTo<Boolean>, JobMessage> outcome) {
    call(
        key,
        outcome,
        reply -> {
          if (reply.isPresent() || triesMax == 1) {
            running.remove(key);
          } else {
            var _ = ports.loop.part().after(REPORT_DELAY, () -> report(key, triesMax - 1, outcome));
          }
        });
  }

  /** {@code done} runs on the part, without a reply if the call has failed. */
  private <R> void call(
      String key, Function<ReplyTo<R>, JobMessage> message, Consumer<Optional<R>> done) {
    Request request = Request.of(ports.system).expiringAfter(CALL_TIMEOUT);
    request.whenDone(
        outcome -> {
          Optional<R> reply =
              CallResult.<R>of(outcome) instanceof CallResult.Replied<R>(R value)
                  ? Optional.of(value)
                  : Optional.empty();
          ports.loop.execute(() -> done.accept(reply));
        });
    ports.envelopes.call(
        addressOf(key),
        ShardEnvelope.Kind.MESSAGE,
        request,
        message.apply(ReplyTo.of(ports.system, request)));
  }

  private boolean belongsHere(String key) {
    return ports.node.belongsHere(addressOf(key).shard());
  }

  private Envelopes.Address addressOf(String key) {
    ProcessName name = workers.nameOf(key);
    return new Envelopes.Address(ports.addresses.shardOf(workers.alias(), name), name, "");
  }
}
