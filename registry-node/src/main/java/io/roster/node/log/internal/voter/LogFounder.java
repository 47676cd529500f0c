package io.roster.node.log.internal.voter;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.PauseDetector;
import io.roster.core.time.Ticker;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Invite;
import io.roster.node.log.internal.message.LogMessage.Piece;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.LogMessage.Release;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.protocol.AppliedLog;
import io.roster.node.log.internal.protocol.DigestVotes;
import io.roster.node.log.internal.protocol.FoundingPlan;
import io.roster.node.log.internal.protocol.PresentVoters;
import io.roster.node.log.internal.protocol.SnapshotDownload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gets a voter its copy of the log, by founding or joining: rules 1 to 5 of {@code founding.pml}.
 * It also fetches the snapshot for a member that is far behind.
 */
final class LogFounder {
  private static final Logger LOG = Loggers.of(LogFounder.class);

  /** A chair gives up after this long without progress. */
  private static final long ATTEMPT_NANOS = 3_000_000_000L;

  /** How long a plan must stay the same, so that late voters and statuses can arrive. */
  private static final long DELAY_NANOS = 2_000_000_000L;

  /** The limit of a first start's wait for a disk or a link, behind which may be a log. */
  private static final long FIRST_DELAY_NANOS_MAX = 15_000_000_000L;

  private final VoterContext context;
  private final VoterStore store;
  private final PresentVoters present;
  private final LogMessage.Sender sender;
  private final Ticker clock;
  private Optional<FoundingPlan> plan = Optional.empty();

  /** When the plan last changed, or the attempt made progress. */
  private long sinceNanos;

  /** When the plan last changed, or lacked a disk or a link. */
  private long unsureNanos;

  private boolean hasFounded;
  private @Nullable Attempt attempt;
  private @Nullable SnapshotDownload download;

  /** All entries applied. That can take longer than an attempt, so the next one reuses it. */
  private @Nullable LogSnapshot complete;

  private record Attempt(long id, FoundingPlan plan, List<VoterDisk> missing) {}

  LogFounder(
      VoterContext context, VoterStore store, PresentVoters present, LogMessage.Sender sender) {
    this.context = context;
    this.store = store;
    this.present = present;
    this.sender = sender;
    clock = PauseDetector.awakeClock(context.scheduler());
  }

  /** A chair or a pledged voter runs no Raft. */
  boolean isFree() {
    return attempt == null && store.voter().pledge().isEmpty();
  }

  void review(long neededSnapshot) {
    long now = clock.nowNanos();
    if (attempt != null) {
      if (now - sinceNanos > ATTEMPT_NANOS) {
        reset();
      }
      return;
    }
    var sources =
        present.all().stream()
            .filter(it -> !new DigestVotes(present).isOutvoted(it))
            .sorted(Comparator.comparing(it -> !it.leads()))
            .flatMap(it -> it.disk().stream())
            .filter(
                it ->
                    mayJoin(it.lineage(), it.committed())
                        || (it.snapshotIndex() >= neededSnapshot
                            && isMember(it.lineage(), it.committed())))
            .map(it -> it.id().name())
            .toList();
    if (download == null || !sources.contains(download.source())) {
      download =
          sources.isEmpty()
              ? null
              : new SnapshotDownload(sources.getFirst(), Fetch.FOR_JOINING, sender);
    }
    var next =
        FoundingPlan.of(present)
            .filter(it -> isFree() && it.founders().getFirst().equals(store.disk()));
    if (!next.equals(plan)) {
      plan = next;
      sinceNanos = now;
      unsureNanos = now;
    }
    if (plan.filter(this::isUnsure).isPresent()) {
      unsureNanos = now;
    } else if (present.known.isFirstStart
        && plan.filter(FoundingPlan::isFirstWithAll).isPresent()) {
      invite(plan.orElseThrow()); // No voter is late, and no node can remember a log.
      return;
    }
    if (now - unsureNanos >= DELAY_NANOS || now - sinceNanos >= FIRST_DELAY_NANOS_MAX) {
      plan.ifPresent(this::invite);
    }
  }

  private boolean isUnsure(FoundingPlan chosen) {
    return chosen.replaced().isEmpty()
        && (chosen.hasUnreadDisk() || context.awaitsLinks().getAsBoolean());
  }

  /** Whether this voter has chaired a founding since it opened its store. */
  boolean hasFounded() {
    return hasFounded;
  }

  /** Sends again whatever has had no reply. */
  void repeat() {
    store.voter().pledge().ifPresent(it -> sender.send(it.chair().name(), it));
    if (download != null) {
      download.ask();
    }
    if (attempt != null) {
      for (VoterDisk founder : attempt.missing) {
        var pledge = new Pledge(attempt.id, attempt.plan.chair(), founder.id());
        sender.send(founder.id().name(), new Invite(pledge, founder, attempt.plan.replaced()));
      }
    }
  }

  void receive(NodeId from, LogMessage message) {
    switch (message) {
      case Invite(var pledge, var quoted, var replaced)
          when isFree() && quoted.equals(store.disk()) && consents(replaced) -> {
        store.save(store.voter().withPledge(Optional.of(pledge)).retiring(replaced.ids()));
        reset();
        repeat();
      }
      case Pledge pledge -> count(pledge);
      case Release(var id, var chair) when isPledgedTo(id) -> {
        // Another disk cannot know whether the attempt has founded a log.
        boolean knows = chair.equals(store.voter().pledge().orElseThrow().chair());
        store.save(
            store.voter().withPledge(Optional.empty()).retiring(knows ? List.of() : List.of(id)));
        reset();
      }
      case Fetch fetch when isPledgedTo(fetch.purpose()) ->
          sender.send(from.name(), complete().replyTo(fetch, store.voter().term()));
      case Fetch fetch when fetch.purpose() < 0 && !store.snapshot().lineage().isEmpty() ->
          sender.send(from.name(), store.snapshot().replyTo(fetch, store.voter().term()));
      case Piece piece -> {
        sinceNanos = clock.nowNanos();
        Optional.ofNullable(download)
            .flatMap(it -> it.add(from, piece))
            .ifPresent(it -> use(it, piece.term()));
      }
      default -> {}
    }
  }

  /** A chair's mark of a first start does not speak for this voter, which may have lost a disk. */
  private boolean consents(Lineage replaced) {
    return !replaced.isEmpty() || FoundingPlan.of(present).isPresent();
  }

  private void invite(FoundingPlan chosen) {
    reset();
    long id = context.random().nextLong(1, Long.MAX_VALUE);
    attempt = new Attempt(id, chosen, new ArrayList<>(chosen.founders()));
    count(new Pledge(id, chosen.chair(), chosen.chair()));
    repeat();
  }

  private void count(Pledge pledge) {
    Attempt open = attempt;
    if (open == null || open.id != pledge.attempt()) {
      LogSnapshot own = store.snapshot();
      if (own.lineage().log() != pledge.attempt() || !own.seats().has(pledge.founder())) {
        sender.send(pledge.founder().name(), new Release(pledge.attempt(), store.voter().id()));
      }
    } else if (open.missing.removeIf(it -> it.id().equals(pledge.founder()))) {
      sinceNanos = clock.nowNanos();
      VoterId newest = open.plan.newest().id();
      if (open.missing.isEmpty() && newest.equals(open.plan.chair())) {
        use(complete(), 0);
      } else if (open.missing.isEmpty()) {
        download = new SnapshotDownload(newest.name(), open.id, sender);
      }
    }
  }

  private LogSnapshot complete() {
    VoterDisk disk = store.disk();
    if (complete == null
        || complete.index() != disk.lastIndex()
        || complete.term() != disk.lastTerm()) {
      var applied = new AppliedLog(context.states().get(), store.snapshot());
      store.entries().stream()
          .filter(it -> it.seats().isEmpty())
          .forEach(it -> applied.apply(it.step(), _ -> {}, _ -> {}));
      complete =
          new LogSnapshot(
              disk.lineage(),
              disk.lastIndex(),
              disk.lastTerm(),
              disk.latest(),
              applied.wholeImage());
    }
    return complete;
  }

  private void use(LogSnapshot snapshot, int term) {
    if (attempt != null) {
      LogState state = context.states().get();
      var applied = new AppliedLog(state, snapshot);
      state.founded(attempt.plan.isAgain());
      LogSnapshot first = attempt.plan.snapshot(attempt.id, applied.wholeImage());
      adopt(first, first.term());
      hasFounded = true;
    } else if (mayJoin(snapshot.lineage(), snapshot.seats())) {
      adopt(snapshot, term);
    } else if (isMember(snapshot.lineage(), snapshot.seats())
        && snapshot.index() > store.snapshot().index()) {
      store.adopt(snapshot, term);
    }
    reset();
  }

  private void adopt(LogSnapshot snapshot, int term) {
    boolean mayLoseChanges =
        attempt == null ? !isFree() && snapshot.lineage().ids().size() > 1 : attempt.plan.isAgain();
    store.adopt(snapshot, term);
    complete = null;
    if (mayLoseChanges) {
      LOG.warn(
          "{}: the voters' log had no majority left, so they founded it again from its newest copy. Its last changes may be lost",
          context.self());
    } else {
      LOG.info("{}: joined the log of the voters {}", context.self(), snapshot.seats().voters());
    }
  }

  private boolean mayJoin(Lineage log, Seats seats) {
    return (isFree() || isPledgedTo(log.log())) && store.disk().mayJoin(log, seats);
  }

  private boolean isMember(Lineage log, Seats seats) {
    return isFree() && store.disk().isSeatedIn(log) && seats.has(store.voter().id());
  }

  private boolean isPledgedTo(long id) {
    return store.voter().pledge().filter(it -> it.attempt() == id).isPresent();
  }

  private void reset() {
    plan = Optional.empty();
    attempt = null;
    download = null;
  }
}
