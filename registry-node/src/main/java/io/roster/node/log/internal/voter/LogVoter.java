package io.roster.node.log.internal.voter;

import com.google.common.base.Throwables;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.SharedTicks;
import io.roster.node.log.internal.file.UnusableLogException;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Busy;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.protocol.DigestVotes;
import io.roster.node.log.internal.protocol.KnownLog;
import io.roster.node.log.internal.protocol.LogDoubt;
import io.roster.node.log.internal.protocol.PresentVoters;
import io.roster.node.log.internal.protocol.VoterDistances;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A voter from its start to its stop. It announces its status, and opens its store again after a
 * failure of the disk. Damage, or an exception of the state, stops it until the node restarts. A
 * state that differs from the majority's stops it until an operator replaces its folder.
 */
public final class LogVoter {
  /** How often the host calls {@link #tick}. */
  public static final Duration TICK = Duration.ofMillis(50);

  private static final Logger LOG = Loggers.of(LogVoter.class);
  private static final long REOPEN_NANOS = 2_000_000_000L;

  /** A thread is busy after so long without a tick, and stuck after the second time. */
  private static final long BUSY_NANOS = 100_000_000L;

  private static final long STUCK_NANOS = 3_000_000_000L;

  public final VoterDistances distances;
  private final VoterContext context;
  private final LogMessage.Sender sender;
  private final Consumer<Status> announcer;
  private final PresentVoters present;
  private final LogDoubt doubt;
  private final DiskWatch watch;
  private final DivergenceMark divergence;
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private Optional<OpenVoter> open = Optional.empty();
  private volatile Status announced;
  private volatile long tickedNanos;
  private long repeatNanos;
  private long failedNanos;
  private String fatal = "";
  private boolean isSick;
  private volatile boolean isStopping;
  private volatile boolean holdsTime;

  /** The announcer gives a status to {@code known}, and sends it to all nodes. */
  public LogVoter(
      VoterContext context, KnownLog known, LogMessage.Sender sender, Consumer<Status> announcer) {
    this.context = context;
    this.sender = sender;
    this.announcer = announcer;
    present = new PresentVoters(context.scheduler(), known);
    distances = new VoterDistances(context.self().name(), context.scheduler(), sender);
    doubt = new LogDoubt(context.doubtWait());
    watch = new DiskWatch(context.scheduler());
    divergence = new DivergenceMark(context.voterFolder());
    announced = Status.unusable(context.wish(), "");
    long now = context.scheduler().nowNanos();
    repeatNanos = now + PresentVoters.STATUS_PERIOD_NANOS;
    failedNanos = now - REOPEN_NANOS;
  }

  /** Thread-safe. */
  public boolean isClosed() {
    return stopped.isDone();
  }

  /** Thread-safe. */
  public boolean hasSoundDisk() {
    return announced.trouble().isEmpty() && !isBlocked();
  }

  /** Thread-safe. */
  public boolean isBlocked() {
    return watch.isBlocked();
  }

  /**
   * Present while this voter is late for any other reason than its disk. An election would not
   * help, because all voters apply the same entries. Thread-safe.
   */
  public Optional<Busy> busyNotice(long nowNanos) {
    Status last = announced;
    long late = nowNanos - tickedNanos;
    boolean isBusy = late >= BUSY_NANOS && late < STUCK_NANOS;
    boolean blamesDisk = watch.awaitsSync(nowNanos) || watch.isBlocked();
    return isBusy && !blamesDisk && last.leader().isPresent() && !last.givesWay()
        ? Optional.of(new Busy(last.term()))
        : Optional.empty();
  }

  public void tick() {
    tickedNanos = context.scheduler().nowNanos();
    turn(
        () -> {
          long now = context.scheduler().nowNanos();
          if (open.isEmpty() && fatal.isEmpty() && now - failedNanos >= REOPEN_NANOS) {
            openStore();
          }
          open.ifPresent(OpenVoter::tick);
          boolean repeats = now >= repeatNanos;
          if (present.forgetSilent() || repeats || !isSettled()) {
            review();
          } else {
            open.ifPresent(it -> it.reviewLeadership(distances, givesWay(), holdsTime));
          }
          if (repeats) {
            repeatNanos = SharedTicks.next(now, PresentVoters.STATUS_PERIOD_NANOS);
            distances.ping(present.known.voters(), watch.lastSyncNanos(), givesWay());
            announce(); // The pings wait for it.
            open.ifPresent(it -> it.founder.repeat());
          }
        });
  }

  public void receive(NodeId from, LogMessage message) {
    if (message instanceof Busy) {
      present.keep(from.name());
    }
    if (message instanceof Status status) {
      if (present.heard(from.name(), status)) {
        turn(this::review);
      }
    } else {
      turn(() -> open.ifPresent(it -> it.receive(from, message)));
    }
  }

  public void linkUp(NodeName peer) {
    sender.send(peer, status());
  }

  public void linkDown(NodeName peer) {
    present.forget(peer);
    open.ifPresent(it -> it.linkDown(peer));
  }

  /** Thread-safe. */
  public void holdTime(boolean holds) {
    holdsTime = holds;
  }

  public void giveWay(boolean sick) {
    isSick = sick;
    turn(this::review);
  }

  /**
   * Closes the store once another voter leads or none can, and after a second at the latest.
   * Thread-safe.
   */
  public CompletableFuture<Boolean> stop() {
    isStopping = true;
    context.scheduler().after(Duration.ofSeconds(1), this::close);
    context.scheduler().execute(() -> turn(this::review));
    return stopped.copy();
  }

  /** Waits for the current input, so any thread may call it. */
  public synchronized void close() {
    if (!stopped.isDone()) {
      closeStore();
      stopped.complete(true);
    }
  }

  private void openStore() {
    watch.run(divergence::sync);
    if (!divergence.isSet()) {
      var store = new VoterStore(context, watch);
      open = Optional.of(new OpenVoter(context, store, present, sender, this::turn));
      announce(); // The node learns the stored list of voters from it, before any review.
    }
  }

  private void stopDiverged(StateDigest majority, Status own) {
    divergence.set();
    LOG.error(
        "{}: {}. The majority has {}, and this voter has {}",
        context.self(),
        divergence.trouble(),
        majority,
        own.digests());
    watch.run(divergence::sync); // After a failure, each attempt to open the store repeats it.
    closeStore();
  }

  /** Whether only another voter's status could give a {@link #review} something to do. */
  private boolean isSettled() {
    return !doubt.isOpen() && open.filter(OpenVoter::isSettled).isPresent();
  }

  private void review() {
    Status own = status();
    present.heard(context.self().name(), own);
    open.ifPresent(
        it -> doubt.review(own, present, it.founder.hasFounded(), context.scheduler().nowNanos()));
    new DigestVotes(present).against(own).ifPresent(it -> stopDiverged(it, own));
    open.ifPresent(it -> it.review(distances, givesWay(), holdsTime));
  }

  /** Handles one input with all its consequences. */
  private synchronized void turn(Runnable input) {
    if (stopped.isDone()) {
      return;
    }
    try {
      input.run();
      open.ifPresent(OpenVoter::proceed);
    } catch (Throwable thrown) { // an Error too: the state may be half changed
      fail(thrown);
    }
    if (isStopping && open.filter(this::canHandOver).isEmpty()) {
      close();
    } else if (announced.givesWay() != givesWay()
        || open.filter(it -> it.hasNews(announced, doubt)).isPresent()) {
      announce();
    }
  }

  private boolean canHandOver(OpenVoter voter) {
    return voter.leader().equals(Optional.of(context.self().name()))
        && !voter.rules().successors().isEmpty();
  }

  private void fail(Throwable thrown) {
    failedNanos = context.scheduler().nowNanos();
    if (thrown.getCause() instanceof UnusableLogException damage) {
      fatal = String.valueOf(damage.getMessage());
    } else if (watch.trouble().isEmpty()
        || Throwables.getCausalChain(thrown).stream()
            .noneMatch(UncheckedIOException.class::isInstance)) {
      LOG.error("{}: stops voting until the node restarts", context.self(), thrown);
      fatal = "it has stopped voting after " + Throwables.getRootCause(thrown);
    }
    closeStore();
  }

  private void closeStore() {
    open.ifPresent(OpenVoter::close);
    open = Optional.empty();
    announce();
  }

  private boolean givesWay() {
    return isSick || isStopping || open.isEmpty() || !watch.trouble().isEmpty();
  }

  private Status status() {
    if (divergence.isSet()) {
      return Status.unusable(context.wish(), divergence.trouble(), true);
    }
    String trouble = fatal.isEmpty() ? watch.trouble() : fatal;
    return open.map(it -> it.status(trouble, givesWay(), doubt.reason()))
        .orElseGet(() -> Status.unusable(context.wish(), trouble));
  }

  private void announce() {
    announced = status();
    announcer.accept(announced);
  }
}
