package io.roster.node.log.internal.host;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.internal.pace.SharedTicks;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.Timers;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Seen;
import io.roster.node.log.internal.protocol.KnownLog;
import io.roster.node.log.internal.voter.LogVoter;
import io.roster.node.log.internal.voter.VoterContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Runs a {@link LogVoter} while this node has a seat in the log, or wishes for one. Thread-safe.
 */
final class LocalVoter {
  private static final Logger LOG = Loggers.of(LogPart.class);
  private static final Duration BUSY_PERIOD = Duration.ofMillis(100);

  private final VoterContext context;
  private final KnownLog known;
  private final Scheduler viewThread;
  private final LogMessage.Sender sender;
  private final Consumer<LogMessage> announcer;
  private final LogInbox inbox;

  /** In a folder that release 6 has written, only the log tells that this node has a seat. */
  private final boolean hasLog;

  private volatile Optional<LogVoter> running = Optional.empty();
  private boolean holdsTime;
  private volatile boolean isSick;
  private boolean isStopped;

  /** The announcer sends to all nodes. */
  LocalVoter(
      VoterContext context,
      KnownLog known,
      Scheduler viewThread,
      LogMessage.Sender sender,
      Consumer<LogMessage> announcer) {
    this.context = context;
    this.known = known;
    this.viewThread = viewThread;
    this.sender = sender;
    this.announcer = announcer;
    inbox = new LogInbox(context.scheduler());
    hasLog = context.folder().filter(LogFile::mayExist).isPresent();
  }

  void start() {
    review();
    known.onChange(() -> context.scheduler().execute(this::review));
  }

  Optional<LogVoter> running() {
    return running;
  }

  /** Passes an input to the voter's thread, if there is a voter. */
  void offer(long bytes, Consumer<LogVoter> input) {
    running.ifPresent(it -> inbox.offer(bytes, () -> input.accept(it)));
  }

  synchronized void holdTime(boolean holds) {
    holdsTime = holds;
    running.ifPresent(it -> it.holdTime(holds));
  }

  void giveWay(boolean sick) {
    isSick = sick;
    context.scheduler().execute(() -> running.ifPresent(it -> it.giveWay(sick)));
  }

  /** See {@link LogVoter#stop}. */
  synchronized CompletableFuture<Boolean> stop() {
    isStopped = true;
    return running.map(LogVoter::stop).orElse(CompletableFuture.completedFuture(true));
  }

  /** Blocks until the folder is unlocked. */
  void close() {
    synchronized (this) {
      isStopped = true;
    }
    running.ifPresent(LogVoter::close);
  }

  private void review() {
    Seen seen = known.seen();
    NodeName self = context.self().name();
    boolean isVoter =
        known.wish.contains(self)
            || seen.seats().all().stream().anyMatch(it -> it.name().equals(self))
            || (hasLog && seen.lineage().isEmpty());
    // The options of an outgoing voter do not name it, so it can start without a directory.
    if (isVoter && context.folder().isPresent()) {
      wake();
    } else {
      running.ifPresent(LogVoter::close);
      running = Optional.empty();
    }
  }

  private synchronized void wake() {
    if (running.isEmpty() && !isStopped) {
      // MicroRaft warns of ordinary events, and only logs the exceptions of its own tasks.
      Loggers.keepOnlyExceptions("io.microraft", LOG, LogLimit.everySeconds(10)::allows);
      var voter = new LogVoter(context, known, sender, announcer::accept);
      running = Optional.of(voter);
      voter.holdTime(holdsTime);
      // Not through the inbox, which drops inputs when it is full.
      context.scheduler().execute(() -> tick(voter));
      context.scheduler().execute(() -> voter.giveWay(isSick));
      reportWhileBusy(voter);
    }
  }

  private void tick(LogVoter voter) {
    if (!voter.isClosed()) {
      context
          .scheduler()
          .after(SharedTicks.delay(context.scheduler(), LogVoter.TICK), () -> tick(voter));
      voter.tick();
    }
  }

  /** Uses the node's timers, because the view's thread has the same load as the voter's. */
  private void reportWhileBusy(LogVoter voter) {
    if (!voter.isClosed()) {
      Timers timers = viewThread instanceof Part part ? part.timers() : viewThread;
      timers.after(SharedTicks.delay(viewThread, BUSY_PERIOD), () -> reportWhileBusy(voter));
      voter.busyNotice(viewThread.nowNanos()).ifPresent(announcer);
    }
  }
}
