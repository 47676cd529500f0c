package io.roster.node.log.internal.host;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.SharedTicks;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogView;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Behind;
import io.roster.node.log.internal.message.LogMessage.Busy;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Piece;
import io.roster.node.log.internal.message.LogMessage.Ping;
import io.roster.node.log.internal.message.LogMessage.Pong;
import io.roster.node.log.internal.message.LogMessage.Seen;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.protocol.KnownLog;
import io.roster.node.log.internal.protocol.LogClient;
import io.roster.node.log.internal.voter.LogVoter;
import io.roster.node.log.internal.voter.VoterContext;
import io.roster.node.log.wire.LogCodec;
import io.roster.node.quorum.wire.VoterFrame;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs the log in a node: the client on the view's thread, and a voter and the files on a thread of
 * their own. Thread-safe.
 */
public final class LogPart {
  private static final Logger LOG = Loggers.of(LogPart.class);
  private static final int SNAPSHOT_ENTRIES = 1 << 15;
  private static final Duration TICK = Duration.ofMillis(100);

  /** The least time between warnings, and before one about a missing leader. */
  private static final long WARNING_NANOS = 5_000_000_000L;

  /** A leader counts as missing from the first link, or this long after the start. */
  private static final long FIRST_LINK_NANOS = 10_000_000_000L;

  /** Large frames use only this share of a link's buffer, so that a paused peer keeps its link. */
  private static final double FILL_MAX = 0.25;

  private static final int LARGE_BYTES = 4096;

  private final VoterContext context;
  private final Transport transport;
  private final Scheduler viewThread;
  private final LogClient client;
  private final LogMemory memory;
  private final KnownLog known;
  private final LocalVoter voter;
  private final LogInbox clientInbox;
  private final CompletableFuture<Boolean> newCluster = new CompletableFuture<>();
  private long ledNanos;
  private long agreedNanos;
  private long warnedNanos;
  private String warning = "";

  /**
   * A node's configuration of the log.
   *
   * @param folder empty without a data directory
   * @see VoterContext
   */
  public record Setup(
      String cluster,
      SortedSet<NodeName> wish,
      Optional<LogFolder> folder,
      Supplier<LogState> states,
      Duration doubtWait,
      BooleanSupplier awaitsLinks) {}

  public LogPart(
      ProcessSystem system, Transport transport, Setup setup, Scheduler viewThread, LogView view) {
    this(
        new VoterContext(
            system.node(),
            setup.cluster,
            List.copyOf(setup.wish),
            setup.folder,
            setup.states,
            Part.start(system, "log"),
            new SecureRandom(),
            SNAPSHOT_ENTRIES,
            setup.doubtWait,
            setup.awaitsLinks),
        transport,
        viewThread,
        view);
    // A node that ends without an orderly stop must still unlock its folder.
    system.whenExited(Part.supervisor(system), _ -> Thread.startVirtualThread(this::close));
  }

  private void close() {
    memory.close();
    voter.close();
  }

  /** Takes the voter's thread and its randomness from the context, as the simulator needs. */
  public LogPart(VoterContext context, Transport transport, Scheduler viewThread, LogView view) {
    this.context = context;
    this.transport = transport;
    this.viewThread = viewThread;
    clientInbox = new LogInbox(viewThread);
    ledNanos = viewThread.nowNanos() + FIRST_LINK_NANOS;
    agreedNanos = ledNanos;
    warnedNanos = viewThread.nowNanos() - WARNING_NANOS;
    memory = new LogMemory(context);
    known = memory.known;
    client = new LogClient(context.self(), known, viewThread, this::send, view);
    voter = new LocalVoter(context, known, viewThread, this::send, this::announce);
  }

  /** Passes on the voters that count, now and after each change. The listener must not block. */
  public void onVoters(Consumer<List<NodeName>> listener) {
    known.onChange(() -> listener.accept(known.voters()));
  }

  /**
   * Runs the listener once it is certain that no earlier run of this node has promised anything.
   * The {@link FirstStartMark} says so. In case a script has put that back after the loss of a
   * disk, all voters must also have founded a first log together. The listener must not block.
   */
  public void onNewCluster(Runnable listener) {
    var _ = newCluster.thenRun(listener);
  }

  /** The list of voters stays while any linked node has another wish. */
  public void setDissenters(Set<NodeName> nodes) {
    known.setDissenters(nodes);
  }

  public ReplicatedLog log() {
    return client;
  }

  /** Returns the listener for {@link Feature#NAMES}, which passes other frames to {@code next}. */
  public Transport.FrameListener start(Transport.FrameListener next) {
    transport.onLinks(Transport.LinkListener.of(this::linkUp, this::linkDown));
    viewThread.execute(this::tick);
    voter.start();
    memory.start();
    return (from, frame) -> {
      if (!VoterFrame.LOG.matches(frame.payload())) {
        next.onFrame(from, frame);
        return;
      }
      try {
        deliver(from, LogCodec.decode(frame.payload()), frame.payload().size());
      } catch (WireException e) {
        LOG.warn("node {}: {}", from, e.getMessage());
      }
    };
  }

  /** Whether the log's time stands still if this voter leads. */
  public void holdTime(boolean holds) {
    voter.holdTime(holds);
  }

  /** The nodes that are set aside as sick. They lead only if no other voter can. */
  public void setAside(Set<NodeName> nodes) {
    known.setAside(nodes);
    giveWay(nodes.contains(context.self().name()));
  }

  /** While it is sick, this voter leads only if no other can. */
  public void giveWay(boolean isSick) {
    voter.giveWay(isSick);
  }

  /**
   * Hands the leadership over and closes the files. The view continues. The future completes within
   * two seconds while the node's parts run, with false if the disk is blocked.
   */
  public CompletableFuture<Boolean> stop() {
    var stopped = voter.stop();
    viewThread.after(Duration.ofSeconds(2), () -> stopped.complete(false));
    return stopped;
  }

  private void tick() {
    viewThread.after(SharedTicks.delay(viewThread, TICK), this::tick);
    if (voter.running().filter(LogVoter::isBlocked).isPresent()) {
      announce(Status.unusable(context.wish(), "its disk is blocked"));
    }
    client.tick();
    LogStatus status = client.status();
    long now = viewThread.nowNanos();
    if (status.leader().isPresent()) {
      ledNanos = now;
    }
    if (status.doubt().isEmpty() && status.change().obstacle().isEmpty()) {
      agreedNanos = now;
    }
    String next =
        now - ledNanos > WARNING_NANOS
            ? status.obstacle() + status.remedy()
            : status.dispute().orElseGet(status::troubles);
    if (next.isEmpty() && now - agreedNanos > WARNING_NANOS) {
      next = status.doubt().or(status.change()::describe).orElse("");
    }
    if (next.isEmpty()) {
      warning = next;
    } else if (!next.equals(warning) && now - warnedNanos >= WARNING_NANOS) {
      LOG.warn("{}: {}", context.self(), next);
      warning = next;
      warnedNanos = now;
    }
  }

  private void linkUp(NodeId peer) {
    clientInbox.offer(
        0,
        () -> {
          ledNanos = Math.min(ledNanos, viewThread.nowNanos());
          client.linkUp(peer.name());
        });
    voter.offer(0, it -> it.linkUp(peer.name()));
  }

  private void linkDown(NodeId peer) {
    known.forget(peer.name());
    clientInbox.offer(0, () -> client.linkDown(peer.name()));
    voter.offer(0, it -> it.linkDown(peer.name()));
  }

  private void deliver(NodeId from, LogMessage message, long bytes) {
    switch (message) {
      case Ping ping ->
          voter
              .running()
              .filter(LogVoter::hasSoundDisk)
              .ifPresent(it -> it.distances.receive(from.name(), ping));
      case Pong pong -> voter.running().ifPresent(it -> it.distances.receive(from.name(), pong));
      case Seen seen -> known.heard(seen);
      case Status status -> {
        known.heard(from.name(), status);
        if (known.seen().isNewerThan(status.seen())) {
          send(from.name(), known.seen());
        }
        enqueue(from, message, bytes);
      }
      default -> enqueue(from, message, bytes);
    }
  }

  private void enqueue(NodeId from, LogMessage message, long bytes) {
    boolean isForView =
        message instanceof Changes
            || message instanceof Behind
            || (message instanceof Piece piece && piece.fetch().purpose() == Fetch.FOR_VIEW);
    if (isForView || message instanceof Status || message instanceof Busy) {
      clientInbox.offer(bytes, () -> client.receive(from, message));
    }
    if (!isForView) {
      voter.offer(bytes, it -> it.receive(from, message));
    }
  }

  private void announce(LogMessage news) {
    if (news instanceof Status status) {
      known.heard(context.self().name(), status);
      if (known.isFirstStart && status.disk().filter(VoterDisk::hasFoundedWithAll).isPresent()) {
        newCluster.complete(true);
      }
    }
    clientInbox.offer(0, () -> client.receive(context.self(), news));
    ByteString bytes = LogCodec.encode(news);
    transport.peers().forEach(peer -> transmit(peer.name(), bytes));
  }

  private void send(NodeName to, LogMessage message) {
    if (to.equals(context.self().name())) {
      deliver(context.self(), message, message instanceof Batch batch ? batch.bytes() : 0);
    } else if (message instanceof Ping) {
      // It shares a packet with the status that follows.
      var _ = transport.sendWithNext(to, new Frame(Feature.NAMES, LogCodec.encode(message)));
    } else {
      transmit(to, LogCodec.encode(message));
    }
  }

  private void transmit(NodeName to, ByteString bytes) {
    if (bytes.size() < LARGE_BYTES || transport.fill(to, Lane.control()) < FILL_MAX) {
      var _ = transport.sendAtOnce(to, new Frame(Feature.NAMES, bytes));
    }
  }
}
