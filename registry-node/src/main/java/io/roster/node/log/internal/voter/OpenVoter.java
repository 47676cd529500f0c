package io.roster.node.log.internal.voter;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.internal.protocol.LogDoubt;
import io.roster.node.log.internal.protocol.PresentVoters;
import io.roster.node.log.internal.protocol.SeatRules;
import io.roster.node.log.internal.protocol.VoterDistances;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** A voter while its store is open. It runs Raft whenever it has a seat and is not founding. */
final class OpenVoter {
  private static final Logger LOG = Loggers.of(OpenVoter.class);

  final LogFounder founder;
  private final VoterContext context;
  private final VoterStore store;
  private final PresentVoters present;
  private final Supplier<RaftHost> hosts;
  private Optional<RaftHost> raft = Optional.empty();

  OpenVoter(
      VoterContext context,
      VoterStore store,
      PresentVoters present,
      LogMessage.Sender sender,
      Executor turn) {
    this.context = context;
    this.store = store;
    this.present = present;
    founder = new LogFounder(context, store, present, sender);
    hosts = () -> new RaftHost(context, store, sender, turn);
  }

  void receive(NodeId from, LogMessage message) {
    raft.ifPresent(it -> it.receive(from, message, present.isDispensable(from.name())));
    founder.receive(from, message);
  }

  void tick() {
    raft.ifPresent(RaftHost::tick);
    store.declareSynced();
  }

  void linkDown(NodeName peer) {
    raft.ifPresent(it -> it.linkDown(peer));
  }

  void review(VoterDistances distances, boolean givesWay, boolean holdsTime) {
    SeatRules rules = rules();
    if (founder.isFree() && rules.needsNewId()) {
      renewId("the log has continued without it");
    } else {
      raft.ifPresent(it -> it.review(rules, distances, givesWay, holdsTime));
      founder.review(raft.map(RaftHost::neededSnapshot).orElse(Long.MAX_VALUE));
    }
  }

  /** Whether this voter follows a leader or leads, and needs no snapshot. */
  boolean isSettled() {
    return founder.isFree()
        && leader().isPresent()
        && raft.orElseThrow().neededSnapshot() == Long.MAX_VALUE;
  }

  /** The part of a review that cannot wait: a leader ends leases, and notices its isolation. */
  void reviewLeadership(VoterDistances distances, boolean givesWay, boolean holdsTime) {
    raft.filter(RaftHost::leads)
        .ifPresent(it -> it.review(rules(), distances, givesWay, holdsTime));
  }

  /** Starts, stops or continues Raft after an input. */
  void proceed() {
    if (raft.filter(it -> it.isCurrent() && it.hasLostSeat()).isPresent()) {
      renewId("its copy is older than the other nodes remember");
    }
    VoterDisk disk = store.disk();
    boolean mayRun =
        founder.isFree()
            && disk.isSeatedIn(disk.lineage())
            && !disk.hasRetired(disk.lineage())
            && disk.lineage().includes(present.known.seen().lineage());
    if (raft.isPresent() && !(mayRun && raft.get().isCurrent())) {
      raft.get().stop();
      raft = Optional.empty();
    }
    if (mayRun && raft.isEmpty()) {
      raft = Optional.of(hosts.get());
    }
    raft.ifPresent(RaftHost::proceed);
  }

  private void renewId(String reason) {
    LOG.warn(
        "{}: gives up its seat among the voters and asks for a new one, because {}",
        context.self(),
        reason);
    store.save(VoterRecord.fresh(context.self().name(), context.random()));
  }

  SeatRules rules() {
    return new SeatRules(store.disk(), present, present.change());
  }

  Optional<NodeName> leader() {
    return raft.flatMap(RaftHost::leader);
  }

  /** Whether other nodes should hear at once of what has changed since that status. */
  boolean hasNews(Status last, LogDoubt doubt) {
    VoterDisk now = store.disk();
    Predicate<VoterDisk> isSame =
        it ->
            it.id().equals(now.id())
                && it.lineage().equals(now.lineage())
                && it.snapshotIndex() == now.snapshotIndex();
    return !last.leader().equals(leader())
        || last.hasDoubt() != doubt.isOpen()
        || last.graceNanos() != graceNanos()
        || last.term() != store.voter().term()
        || last.disk().filter(isSame).isEmpty();
  }

  Status status(String diskTrouble, boolean givesWay, Optional<String> doubt) {
    var rivals =
        present.rivals(store.snapshot().lineage()).stream().map(it -> it.id().name()).toList();
    String trouble =
        rivals.isEmpty()
            ? diskTrouble
            : "its log is not that of %s. Keep %s, which may be the only copy of the right log. To choose one, see 'When the voters have different logs' in docs/operations/voters.md"
                .formatted(rivals, context.voterFolder().path());
    return new Status(
        Optional.of(store.disk()),
        context.wish(),
        store.voter().term(),
        leader(),
        raft.map(RaftHost::lags).orElse(Map.of()),
        trouble,
        givesWay,
        raft.map(RaftHost::progress),
        store.isUsed(),
        doubt.or(() -> raft.flatMap(RaftHost::refusal)),
        raft.map(RaftHost::digests).orElse(List.of()),
        false,
        doubt.isPresent(),
        graceNanos());
  }

  private long graceNanos() {
    return raft.map(RaftHost::graceNanos).orElse(0L);
  }

  void close() {
    raft.ifPresent(RaftHost::stop);
    store.close();
  }
}
