package io.roster.node.names.internal.gate;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Machine;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.NamesMessage.Digest;
import io.roster.node.names.internal.gate.Applicant.Step;
import io.roster.node.quorum.internal.protocol.GateEffect;
import io.roster.node.quorum.internal.protocol.GateInput;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Ownership;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Question;
import io.roster.node.quorum.internal.protocol.TenureInput;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link NameTable}, and passes it a registration only if no other process can own the
 * name, whatever gossip and the name store say.
 *
 * <p>It asks the voters, and the nodes that may have or want the name ({@link Inquiries}). Of the
 * latter, it waits for each reply or for the end of that lease. If two nodes want a name, the one
 * with the lower ticket delays its reply until it has the outcome. That is the mutual exclusion of
 * Ricart and Agrawala, for each name. It is enough that one of the two knows the other, because a
 * node that is asked learns of the asker first.
 *
 * <p>It also hears a majority of the voters, because a client's lease keeps its names when its node
 * fails. A grant to a lease is confirmed only when a majority has its reservation, and while the
 * lease's node holds the quorum. So the replies that count are those after that node's reply, after
 * the end of its quorum lease, or in the voters' present eras.
 */
public final class NameGate implements Machine<NamesInput, NamesEffect> {
  public static final String NO_QUORUM = NodeCondition.NO_QUORUM;

  private static final long SCAN_NANOS = 50_000_000L;
  private static final long REPEAT_NANOS = 500_000_000L;
  private static final int WAITING_MAX = 200_000;

  /** Their delays double up to that of a scan. */
  private static final int EARLY_RETRIES = 10;

  /** A scan visits every applicant. */
  private static final int EARLY_SCAN_MAX = 1_000;

  private final NodeId self;
  private final Set<NodeName> voters;
  private final NameTable table;
  private final Interests interests;
  private final Inquiries inquiries;
  private final Checkpoints checkpoints;
  private final DoubtUpkeep doubts;
  private final GateOutbox outbox;
  private final CededNames ceded;
  private final List<NamesEffect> effects = new ArrayList<>();

  /** Only the first applicant for a name is past {@link Step#QUEUED}. */
  private final Map<ProcessName, SequencedSet<Applicant>> queues = new LinkedHashMap<>();

  private final SetMultimap<Pid, Applicant> byPid = LinkedHashMultimap.create();
  private final Map<Long, Applicant> admitted = new LinkedHashMap<>();

  /** Names whose next applicant can start. The queue avoids deep recursion. */
  private final ArrayDeque<ProcessName> ready = new ArrayDeque<>();

  /** Processes that have lost a conflict. They count as owners until they exit. */
  private final Map<ProcessName, Pid> losers = new HashMap<>();

  private final SetMultimap<Pid, ProcessName> lostNames = LinkedHashMultimap.create();

  /**
   * Questions that arrive while the owners end. A lock's name is free before its holder has ended,
   * so the replies wait.
   */
  private final List<GateInput.Asked> postponed = new ArrayList<>();

  /** Successes that wait for news of the lease, because this thread has fallen behind. */
  private final List<NamesEffect.Reply> withheld = new ArrayList<>();

  private GateInput.@Nullable Held tenure;
  private boolean isEnding;

  /** False while this voter may lack reservations that its earlier run has acknowledged. */
  private boolean mayReply;

  private Optional<String> obstacle = Optional.empty();

  private int extensions;
  private long lastTicket;
  private long nowNanos;
  private long scanNanos;

  public NameGate(NodeId self, Set<NodeName> voters, NameTable table, long nowNanos) {
    this.self = self;
    this.voters = voters;
    mayReply = !voters.contains(self.name());
    this.table = table;
    outbox = new GateOutbox(table.table().limits);
    interests = new Interests(table.table());
    inquiries = new Inquiries(self, voters, interests, outbox);
    checkpoints = new Checkpoints(table);
    doubts = new DoubtUpkeep(self, voters, table);
    ceded = new CededNames(table.table().limits);
    table.onRemoval(this::removed);
    table.skipVerifying(this::isLeftOver);
    table.keepLocks(this::isUnbroken);
    this.nowNanos = nowNanos;
    scanNanos = nowNanos;
  }

  @Override
  public List<NamesEffect> handle(NamesInput input, long nowNanos) {
    this.nowNanos = nowNanos;
    switch (input) {
      case NamesInput.Register request -> enqueue(request);
      case NamesInput.ForGate(var fromQuorum) -> apply(fromQuorum);
      case NamesInput.Exited(Pid pid) -> {
        exited(pid);
        observe(table.handle(input, nowNanos));
      }
      case NamesInput.Recovering(var why) -> obstacle = why;
      case NamesInput.ReservationsLoaded() -> mayReply = true;
      default -> {
        observe(table.handle(input, nowNanos));
        follow(input);
      }
    }
    doubts.follow(input, nowNanos);
    advance();
    return takeEffects();
  }

  @Override
  public List<NamesEffect> tick(long nowNanos) {
    this.nowNanos = nowNanos;
    if (nowNanos >= checkpoints.dueNanos()) {
      checkpoints.sent();
      table.sendDigest(inquiries.linkedVoters());
    }
    observe(table.tick(nowNanos));
    if (nowNanos >= scanNanos) {
      scanNanos = nowNanos + SCAN_NANOS;
      waiting().forEach(this::runTimers);
    }
    if (outbox.reportsOwner()) {
      // The asker needs the owner's claim too.
      observe(table.handle(new NamesInput.Flush(), nowNanos));
    }
    advance();
    outbox.flushTo(effects, interests.era());
    extendTenure();
    return takeEffects();
  }

  @Override
  public long wakeNanos() {
    return outbox.isEmpty()
        ? Longs.min(table.wakeNanos(), checkpoints.dueNanos(), queues.isEmpty() ? NEVER : scanNanos)
        : nowNanos;
  }

  /** Learns from an input that the table has handled. */
  private void follow(NamesInput input) {
    switch (input) {
      case NamesInput.LinkUp(NodeId peer) -> inquiries.setLinked(peer, true);
      case NamesInput.LinkDown(NodeId peer) -> inquiries.setLinked(peer, false);
      case NamesInput.MemberDown(NodeId node) -> inquiries.memberDown(node);
      case NamesInput.Unreserve(Claim reservation) -> checkpoints.unreserved(reservation.name());
      case NamesInput.Received(NodeId from, Digest digest) -> digested(from, digest);
      default -> {}
    }
  }

  private void digested(NodeId from, Digest digest) {
    if (digest.checkpoint().isEmpty()) {
      effects.add(
          new NamesEffect.OfGate(new GateEffect.ToTenure(new TenureInput.PlainDigest(from))));
    } else if (table.matches(from, digest)) {
      interests.settle(from, digest.checkpoint().get());
      inquiries.followEra(self, interests.era(), lastTicket);
    }
  }

  private void removed(Claim claim) {
    if (claim.owner().node().equals(self)) {
      checkpoints.released(claim.name(), nowNanos);
    } else {
      interests.removed(claim);
      ceded.usedElsewhere(claim.name());
      table.table().doubts.removed(claim);
    }
  }

  /** A checkpoint frees each name without a claim, so no owner may run without one. */
  private Digest withCheckpoint(Digest digest) {
    return !isEnding && losers.isEmpty() && table.matches(self, digest)
        ? checkpoints.next(byPid.values(), lastTicket, nowNanos).map(digest::with).orElse(digest)
        : digest;
  }

  private void extendTenure() {
    int needed = table.localOwnerCount() / TenureTiming.OWNERS_PER_EXTENSION;
    if (needed != extensions) {
      extensions = needed;
      var input = new TenureInput.Extend(Math.min(needed, TenureTiming.EXTENSIONS_MAX));
      effects.add(new NamesEffect.OfGate(new GateEffect.ToTenure(input)));
    }
  }

  private void apply(GateInput input) {
    switch (input) {
      case GateInput.Held held -> renewed(held);
      case GateInput.Lost() -> lost();
      case GateInput.SetAside(boolean isAside) -> ceded.setAside(isAside);
      case GateInput.Ended() -> {
        isEnding = false;
        checkpoints.changed(nowNanos);
        postponed.forEach(this::apply);
        postponed.clear();
      }
      case GateInput.Asked(var by, var questions) -> questions.forEach(one -> asked(by, one));
      case GateInput.Told(var by, var tell, boolean isVote) -> {
        if (isVote) {
          inquiries.followEra(by, tell.era(), lastTicket);
        }
        tell.ownerships().forEach(one -> told(by, one, isVote));
      }
    }
  }

  private void renewed(GateInput.Held next) {
    Set<NodeId> before = otherHolders();
    boolean wasInTime = isInTime();
    tenure = next;
    interests.follow(next.otherHolders());
    inquiries.followEra(self, interests.era(), lastTicket);
    if (!inquiries.follow(next) && wasInTime) {
      return;
    }
    releaseWithheld();
    Set<NodeId> expired = Sets.difference(before, next.otherHolders());
    for (var applicant : waiting()) {
      if (applicant.step == Step.ASKING && !applicant.replied.containsAll(expired)) {
        // The silent node may have granted the name to a lease after the voters replied.
        restart(applicant);
      } else if (applicant.step == Step.ASKING) {

        decide(applicant);
      }
    }
  }

  private void lost() {
    tenure = null;
    isEnding = true;
    ceded.quorumLost(nowNanos);
    waiting().forEach(one -> finish(one, new Registration.Refused(one.name(), NO_QUORUM)));
    var owners = new LinkedHashSet<>(lostNames.keySet());
    for (var applicant : admitted.values()) {
      applicant.isTooLate = true;
      owners.add(applicant.request.pid());
    }
    effects.add(new NamesEffect.OfGate(new GateEffect.EndOwners(owners)));
    releaseWithheld();
  }

  private void enqueue(NamesInput.Register request) {
    if (tenure == null || byPid.size() >= WAITING_MAX) {
      String why = tenure == null ? NO_QUORUM : "too many pending registrations";
      effects.add(
          new NamesEffect.Reply(request.request(), new Registration.Refused(request.name(), why)));
      return;
    }
    var applicant = new Applicant(request, voters.size());
    byPid.put(request.pid(), applicant);
    queues.computeIfAbsent(request.name(), _ -> new LinkedHashSet<>(2)).add(applicant);
    ready.add(request.name());
  }

  private void exited(Pid pid) {
    lostNames.removeAll(pid).forEach(name -> losers.remove(name, pid));
    for (var applicant : List.copyOf(byPid.get(pid))) {
      if (applicant.step != Step.ADMITTED) {
        finish(applicant, new Registration.NotAlive(applicant.name(), pid));
      }
    }
  }

  private void advance() {
    for (var name = ready.poll(); name != null; name = ready.poll()) {
      first(name).filter(next -> next.step == Step.QUEUED).ifPresent(this::start);
    }
  }

  private void start(Applicant applicant) {
    if (applicant.request.mode() instanceof Mode.Update) {
      admit(applicant); // it gives the name no new owner
      return;
    }
    applicant.begin(++lastTicket);
    repeat(applicant);
  }

  private void restart(Applicant applicant) {
    pause(applicant);
    start(applicant);
  }

  private void repeat(Applicant applicant) {
    if (ceded.covers(applicant, nowNanos) && localOwner(applicant.name()).isEmpty()) {
      finish(applicant, new Registration.Refused(applicant.name(), CededNames.REASON));
      return;
    }
    applicant.retryNanos = nowNanos + REPEAT_NANOS;
    applicant.asked.clear();
    decide(applicant);
    if (applicant.step == Step.ASKING) {
      inquiries.askVoters(applicant);
    }
  }

  private void runTimers(Applicant applicant) {
    if (nowNanos >= applicant.request.deadlineNanos()) {
      finish(applicant, applicant.timedOut(inquiries.missing(applicant), obstacle));
    } else if (applicant.step == Step.PAUSING) {
      start(applicant);
    } else if (applicant.step == Step.ASKING
        && (nowNanos >= applicant.retryNanos || applicant.awaitsStranger)) {
      repeat(applicant);
    }
  }

  private void asked(NodeId by, Question question) {
    lastTicket = Math.max(lastTicket, question.ticket());
    interests.asked(by, question);
    ceded.usedElsewhere(question.name());
    var rival = first(question.name()).filter(local -> local.precedes(by, question.ticket()));
    if (rival.isPresent()) {
      rival.get().deferred.merge(by, question.ticket(), Math::max);
    } else if (isEnding) {
      postponed.add(new GateInput.Asked(by, List.of(question)));
    } else if (mayReply) {
      long reserved = table.reservation(question.name()).map(Claim::epoch).orElse(0L);
      var rivals = interests.listed(question.name(), by);
      outbox.tell(by, new Ownership(question, localOwner(question.name()), reserved, rivals));
    }
  }

  private void told(NodeId by, Ownership ownership, boolean isVote) {
    var question = ownership.question();
    first(question.name())
        .filter(asker -> asker.step == Step.ASKING && asker.ticket == question.ticket())
        .ifPresent(
            asker -> {
              asker.replied.add(by);
              if (isVote && inquiries.isStale(asker, by)) {
                asker.hasStaleVote = true;
              } else if (isVote) {
                asker.votes.add(by.name(), ownership.rivals());
              }
              asker.reserved = Math.max(asker.reserved, ownership.reserved());
              ownership.owner().ifPresent(asker.owners::add);
              decide(asker);
            });
  }

  /** An owner counts only when the table shows it too, so that lookups agree with the outcome. */
  private void decide(Applicant applicant) {
    var owners = applicant.owners;
    Mode mode = applicant.request.mode();
    localOwner(applicant.name()).ifPresent(owners::add);
    if (mode instanceof Mode.Restore) {
      owners.removeIf(table::isRetired);
    }
    var reservation = table.reservation(applicant.name()).filter(it -> mode.yieldsTo(it.epoch()));
    var holder = table.winner(applicant.name()).filter(claim -> owners.contains(claim.owner()));
    if (holder.isPresent() && !applicant.replaces(holder.get())) {
      finish(applicant, applicant.heldBy(holder.get().owner()));
    } else if (reservation.isPresent()) {
      finish(applicant, applicant.heldBy(reservation.get().owner()));
    } else if (inquiries.isStale(applicant, self)) {
      restart(applicant);
    } else if (inquiries.proceed(applicant, mayReply, nowNanos) && isInTime()) {
      if (owners.size() == (holder.isPresent() ? 1 : 0) && !mode.yieldsTo(applicant.reserved)) {
        admit(applicant);
      } else {
        pause(applicant);
        retrySoon(applicant);
      }
    } else if (applicant.hasStaleVote) {
      restart(applicant);
    }
  }

  /** An admission without an owner shows that the claim has ended, even if its node is silent. */
  private boolean isLeftOver(Claim stored) {
    return inquiries.isGated(stored.owner().node())
        && isInTime()
        && table.claims(stored.name()).isEmpty()
        && first(stored.name())
            .filter(it -> it.request.mode() instanceof Mode.Unique && !it.isTooLate)
            .isPresent();
  }

  /** No gate admits a rival of a lease, but its former hosts can leave higher epochs behind. */
  private boolean isUnbroken(Claim own) {
    return isInTime()
        && table.reservation(own.name()).filter(it -> it.owner().equals(own.owner())).isPresent();
  }

  private void admit(Applicant applicant) {
    applicant.step = Step.ADMITTED;
    admitted.put(applicant.request.request(), applicant);
    observe(table.handle(applicant.request, nowNanos));
  }

  /** The reported owner has often just ended, as when a lock changes hands. */
  private void retrySoon(Applicant applicant) {
    if (applicant.pauses < EARLY_RETRIES && byPid.size() <= EARLY_SCAN_MAX) {
      scanNanos =
          Math.min(scanNanos, nowNanos + (SCAN_NANOS >> (EARLY_RETRIES - applicant.pauses++)));
    }
  }

  private void pause(Applicant applicant) {
    applicant.step = Step.PAUSING;
    replyToDeferred(applicant);
  }

  /** Passes the table's effects on, and learns from them. */
  private void observe(List<NamesEffect> ofTable) {
    for (var effect : ofTable) {
      if (effect instanceof NamesEffect.Resolved(var lost, _)
          && lost.owner().node().equals(self)
          && !lost.isFenced()) {
        losers.put(lost.name(), lost.owner());
        lostNames.put(lost.owner(), lost.name());
      }
    }
    for (var effect : ofTable) {
      if (effect instanceof NamesEffect.Reply reply) {
        replied(reply);
      } else if (effect instanceof NamesEffect.Send(var peers, Digest digest)) {
        effects.add(new NamesEffect.Send(peers, withCheckpoint(digest)));
      } else {
        effects.add(effect);
      }
    }
  }

  private void replied(NamesEffect.Reply reply) {
    var applicant = requireNonNull(admitted.get(reply.request()));
    boolean isRegistered = reply.registration() instanceof Registration.Registered;
    if (isRegistered && !applicant.isTooLate && !isInTime()) {
      withheld.add(reply);
      return;
    }
    admitted.remove(reply.request());
    finish(
        applicant,
        isRegistered && applicant.isTooLate
            ? new Registration.Refused(applicant.name(), NO_QUORUM)
            : reply.registration());
  }

  private void releaseWithheld() {
    var replies = List.copyOf(withheld);
    withheld.clear();
    replies.forEach(this::replied);
  }

  private void finish(Applicant applicant, Registration outcome) {
    effects.add(new NamesEffect.Reply(applicant.request.request(), outcome));
    remove(applicant);
  }

  private void remove(Applicant applicant) {
    applicant.step = Step.DONE;
    checkpoints.changed(nowNanos);
    byPid.remove(applicant.request.pid(), applicant);
    queues.computeIfPresent(
        applicant.name(), (_, queue) -> queue.remove(applicant) && queue.isEmpty() ? null : queue);
    ready.add(applicant.name());
    replyToDeferred(applicant);
  }

  private void replyToDeferred(Applicant applicant) {
    applicant.deferred.forEach((by, ticket) -> asked(by, new Question(applicant.name(), ticket)));
    applicant.deferred.clear();
  }

  private Optional<Pid> localOwner(ProcessName name) {
    return table.localOwner(name).or(() -> Optional.ofNullable(losers.get(name)));
  }

  private Optional<Applicant> first(ProcessName name) {
    return Optional.ofNullable(queues.get(name)).map(SequencedSet::getFirst);
  }

  /** A copy of the applicants that the table does not know yet. */
  private List<Applicant> waiting() {
    return byPid.isEmpty()
        ? List.of()
        : byPid.values().stream().filter(applicant -> applicant.step != Step.ADMITTED).toList();
  }

  /** False if the lease has run out, or its renewal is still queued. */
  private boolean isInTime() {
    return tenure != null && nowNanos < tenure.untilNanos();
  }

  private Set<NodeId> otherHolders() {
    return tenure == null ? Set.of() : tenure.otherHolders();
  }

  private List<NamesEffect> takeEffects() {
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }
}
