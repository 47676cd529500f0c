package io.roster.node.log.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.Timers;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogView;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Behind;
import io.roster.node.log.internal.message.LogMessage.Busy;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Piece;
import io.roster.node.log.internal.message.LogMessage.Progress;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.wire.LogCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The side of the log that every node has. It keeps the view current from one voter, its
 * <i>source</i>, and proposes through the same voter.
 */
public final class LogClient implements ReplicatedLog {
  private static final long REPEAT_NANOS = 400_000_000L;
  private static final long FAILED_DISKS_NANOS = 2_000_000_000L;

  private final Scheduler scheduler;
  private final LogMessage.Sender sender;
  private final LogView view;
  private final PresentVoters present;
  private final ViewFeeders feeders;
  private final Proposals proposals;
  private final Map<NodeName, Progress> witnessed = new HashMap<>();
  private volatile LogStatus status;
  private @Nullable Source source;
  private @Nullable SnapshotDownload download;

  /** For the current batch, until the view has its changes. */
  private @Nullable Receipt receipt;

  private Lineage lineage = Lineage.NONE;
  private long position;
  private long unacknowledgedBytes;
  private long followedNanos;
  private long submittedNanos;
  private Timers.Scheduled wakeUp = () -> false;
  private boolean hasGap;

  /** Whether the view may be wrong. It then takes no changes, and waits for a snapshot. */
  private boolean isDoubted;

  private boolean isSubmitPlanned;

  private record Source(NodeName name, long log, int term) {
    static Source of(Status voter) {
      return new Source(
          voter.disk().orElseThrow().id().name(), voter.lineage().log(), voter.term());
    }
  }

  public LogClient(
      NodeId self, KnownLog known, Scheduler scheduler, LogMessage.Sender sender, LogView view) {
    this.scheduler = scheduler;
    this.sender = sender;
    this.view = view;
    present = new PresentVoters(scheduler, known);
    feeders = new ViewFeeders(present);
    proposals = new Proposals(self);
    status = present.summary(Optional.empty(), Optional.empty());
  }

  @Override
  public void propose(ByteString command, Duration timeout, Consumer<LogOutcome> then) {
    request(command, timeout, then);
  }

  @Override
  public void barrier(Duration timeout, Consumer<LogOutcome> then) {
    request(null, timeout, then);
  }

  @Override
  public void shareCommit(Runnable invitation) {
    proposals.shareCommit(() -> scheduler.execute(invitation));
  }

  @Override
  public LogStatus status() {
    return status;
  }

  private void request(@Nullable ByteString command, Duration timeout, Consumer<LogOutcome> then) {
    // In a task of its own, a callback may propose or throw.
    Consumer<LogOutcome> later = outcome -> scheduler.execute(() -> then.accept(outcome));
    proposals.add(
        new Proposals.Request(
            command, scheduler.nowNanos(), TimeUnit.NANOSECONDS.convert(timeout), later));
    planSubmit();
  }

  public void receive(NodeId from, LogMessage message) {
    switch (message) {
      case Changes changes when changes.log() == followedLog() -> apply(from.name(), changes);
      case Status voter -> {
        voter.progress().ifPresent(it -> witnessed.merge(from.name(), it, Progress::then));
        if (present.heard(from.name(), voter)) {
          chooseSource();
        }
      }
      case Busy _ -> present.keep(from.name());
      case Behind() when download == null && source != null && source.name.equals(from.name()) ->
          download = new SnapshotDownload(from.name(), Fetch.FOR_VIEW, sender);
      case Piece piece ->
          Optional.ofNullable(download)
              .flatMap(it -> it.add(from, piece))
              .ifPresent(it -> restore(from.name(), it));
      default -> {}
    }
  }

  public void linkUp(NodeName peer) {
    Optional.ofNullable(witnessed.get(peer)).ifPresent(it -> sender.send(peer, it));
  }

  public void linkDown(NodeName peer) {
    present.forget(peer);
    chooseSource();
  }

  public void tick() {
    long now = scheduler.nowNanos();
    var _ = present.forgetSilent();
    chooseSource();
    proposals.expire(
        now, status.isStoppedByTrouble() ? FAILED_DISKS_NANOS : Long.MAX_VALUE, status::obstacle);
    if (hasGap || now - followedNanos >= REPEAT_NANOS) {
      follow();
    }
    submit(receipt == null && now - submittedNanos >= REPEAT_NANOS);
  }

  private void chooseSource() {
    Optional<Status> voter = present.source();
    Source best = voter.map(Source::of).orElse(null);
    boolean isMisled = feeders.review(voter);
    if (isMisled) {
      isDoubted = true;
      feeders.clear();
    }
    if (isMisled || !Objects.equals(best, source)) {
      source = best;
      subscribe();
    }
    Optional<String> doubt =
        voter.isEmpty() ? status.doubt() : voter.filter(Status::hasDoubt).flatMap(Status::refusal);
    LogStatus next = present.summary(voter, doubt);
    if (!next.equals(status)) {
      status = next;
      view.statusChanged(next);
    }
  }

  private long followedLog() {
    return isDoubted ? 0 : lineage.log();
  }

  private void subscribe() {
    download = null;
    hasGap = true;
    follow();
    submit(true);
  }

  private void follow() {
    if (download != null) {
      download.ask();
    } else if (source != null) {
      sender.send(source.name, new Follow(followedLog(), position, hasGap));
    }
    followedNanos = scheduler.nowNanos();
    unacknowledgedBytes = 0;
    hasGap = false;
  }

  private void restore(NodeName from, LogSnapshot snapshot) {
    download = null;
    List<ByteString> chunks = ByteRecords.split(snapshot.image());
    LogImage image = LogCodec.IMAGES.decodeLogged(chunks.removeFirst());
    boolean isNewLog = isDoubted || !snapshot.lineage().equals(lineage);
    if (isNewLog || image.position() > position) {
      isDoubted = true; // A damaged temporary file can end the restore halfway.
      view.restore(chunks, isNewLog);
      isDoubted = false;
      if (isNewLog) {
        feeders.clear();
      }
      feeders.fed(from, image.position());
      lineage = snapshot.lineage();
      position = image.position();
      receipt = null;
    }
    subscribe();
  }

  private void apply(NodeName from, Changes message) {
    hasGap |= message.position() > position;
    long at = message.position();
    for (ByteString change : message.changes()) {
      if (at++ == position) {
        position++;
        unacknowledgedBytes += LogMessage.weight(change);
        feeders.fed(from, position);
        view.apply(change);
      }
    }
    receipt = message.receipt().filter(proposals::awaits).orElse(receipt);
    if (receipt != null && receipt.position() <= position) {
      proposals.complete(receipt, scheduler.nowNanos());
      receipt = null;
      planSubmit();
    }
    if (unacknowledgedBytes >= LogFeed.WINDOW_BYTES / 4) {
      follow();
    }
  }

  /** The tasks that already wait can add their commands to the same batch. */
  private void planSubmit() {
    if (!isSubmitPlanned) {
      isSubmitPlanned = true;
      scheduler.execute(
          () -> {
            isSubmitPlanned = false;
            wakeUp.cancel();
            long delay = proposals.delayNanos(scheduler.nowNanos());
            if (delay > 0) {
              wakeUp = scheduler.after(Duration.ofNanos(delay), () -> submit(false));
            } else {
              submit(false);
            }
          });
    }
  }

  private void submit(boolean repeats) {
    Source to = source;
    if (to != null
        && to.log == followedLog()
        && (proposals.startNext(scheduler.nowNanos()) || repeats)) {
      receipt = null;
      submittedNanos = scheduler.nowNanos();
      proposals.current().ifPresent(batch -> sender.send(to.name, batch));
    }
  }
}
