package io.roster.node.raftregistry.internal;

import com.google.common.collect.Lists;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RenewLeases;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Ended;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Renewed;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Logs renewals together. They pass the node's other commands, and need no home. {@code
 * RegistryService} limits their number.
 */
final class RenewalBatches {

  static final int BATCH_MAX = 256;

  private static final long HOLD_NANOS = RegistryRequest.Renew.HOLD.toNanos();

  /** How far batches may be ahead of one in each hold, so that a quiet node holds no renewal. */
  private static final long CREDIT_NANOS = 10 * HOLD_NANOS;

  private static final long HOLD_TTL_NANOS_MIN = 10_000_000_000L;

  /** A second renewal within this time may be a repeat, and is not held. */
  private static final long REPEAT_NANOS = 500_000_000L;

  private final EngineParts parts;
  private final Set<LeaseKey> recent = new HashSet<>();
  private List<Renewal> batch = new ArrayList<>();
  private Timers.Scheduled timer = () -> false;
  private long timerNanos = Long.MAX_VALUE;
  private long recentUntilNanos = Long.MIN_VALUE;
  private long paceNanos = Long.MIN_VALUE;

  private record Renewal(LeaseKey key, Consumer<RegistryReply> reply) {}

  RenewalBatches(EngineParts parts) {
    this.parts = parts;
  }

  void add(LeaseKey key, Consumer<RegistryReply> reply) {
    long now = parts.thread().nowNanos();
    if (now >= recentUntilNanos) {
      recent.clear();
      recentUntilNanos = now + REPEAT_NANOS;
    }
    boolean isRoutine =
        parts.data().lease(key).filter(it -> it.ttlNanos() >= HOLD_TTL_NANOS_MIN).isPresent()
            && recent.add(key);
    long dueNanos = isRoutine ? Math.max(now, paceNanos) : now;
    batch.add(new Renewal(key, reply));
    if (dueNanos < timerNanos) {
      timer.cancel();
      timerNanos = dueNanos;
      timer = parts.thread().after(Duration.ofNanos(dueNanos - now), this::flush);
    }
  }

  private void flush() {
    long now = parts.thread().nowNanos();
    paceNanos = Math.clamp(paceNanos, now - CREDIT_NANOS, now) + HOLD_NANOS;
    timerNanos = Long.MAX_VALUE;
    List<Renewal> all = batch;
    batch = new ArrayList<>();
    Lists.partition(all, BATCH_MAX).forEach(this::propose);
  }

  private void propose(List<Renewal> renewals) {
    propose(
        Lists.transform(renewals, Renewal::key),
        TenureTiming.HOLD,
        replies -> {
          for (int i = 0; i < renewals.size(); i++) {
            renewals.get(i).reply.accept(replies.get(i));
          }
        });
  }

  /** Logs these at once, as one command. Only its bytes stay in memory until the replies. */
  void propose(List<LeaseKey> keys, Duration timeout, Consumer<List<RegistryReply>> then) {
    int count = keys.size();
    if (isCutOff()) {
      then.accept(Collections.nCopies(count, LeaseReplies.NO_QUORUM));
      return;
    }
    parts
        .log()
        .propose(
            RegistryFormat.COMMANDS.encode(new RenewLeases(keys)),
            timeout,
            outcome -> then.accept(repliesOf(TenureQueue.decisionOf(outcome), count)));
  }

  /** A leader is enough, because after a restart the log's time runs before any tenure begins. */
  boolean isCutOff() {
    return !parts.queue().holdsQuorum() && parts.log().status().leader().isEmpty();
  }

  private List<RegistryReply> repliesOf(RegistryDecision decision, int count) {
    RegistryReply usual =
        switch (decision) {
          case Renewed it -> new RegistryReply.Done(it.keptToken());
          case Unknown(String cause) -> LeaseReplies.unavailable(cause);
          default -> RaftLeases.replyOf(decision);
        };
    var replies = new ArrayList<>(Collections.nCopies(count, usual));
    if (decision instanceof Renewed(var ended, _)) {
      ended.forEach(
          (why, positions) -> {
            RegistryReply reply = RaftLeases.replyOf(parts.queue().unlessInDoubt(new Ended(why)));
            positions.forEach(it -> replies.set(it, reply));
          });
    }
    return List.copyOf(replies);
  }
}
