package io.roster.node.admin.internal.health;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessInfo;
import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.udp.GossipPulse;
import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.picture.ClusterPicture;
import io.roster.node.admin.picture.PeerChannel;
import io.roster.node.admin.picture.Verdict;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.common.internal.Words;
import io.roster.node.config.HostPort;
import io.roster.node.fleet.KeptStates.KeptState;
import io.roster.node.fleet.MoveView;
import io.roster.node.fleet.WorkerView;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.internal.Views;
import io.roster.node.internal.NodeParts;
import io.roster.node.names.Conflict;
import io.roster.node.names.claim.Claim;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the members, names and workers from the parts of a running node, for operators. */
public record LiveView(
    NodeParts parts,
    NodeReadiness checks,
    CertificateExpiry expiry,
    ClusterPicture picture,
    PeerChannel peers)
    implements NodeView {

  /** The nodes in this node's Hazelcast cluster, with the master first. */
  public List<NodeName> hazelcastMembers() {
    return parts.arbiter().member().stream()
        .flatMap(it -> it.membersByAge().stream())
        .map(Views::nameOf)
        .toList();
  }

  @Override
  public Readiness readiness() {
    return checks.now();
  }

  @Override
  public Verdict verdict() {
    return picture.verdict();
  }

  @Override
  public Check certificate() {
    return expiry.check();
  }

  @Override
  public Members members() {
    var self = parts.system().node();
    var inArbiter = Set.copyOf(parts.arbiter().members());
    var pulse = parts.membership().pulse();
    var known = parts.membership().members();
    var member = parts.arbiter().member();
    var foreigners = member.map(HazelcastArbiter::foreignMembers).orElse(List.of());
    var unknown =
        UnknownMembers.of(known, inArbiter).stream()
            .map(
                id ->
                    MemberRow.unknown(
                        id.name().value(),
                        id.incarnation(),
                        parts.transport().peers().contains(id),
                        peers.commitOf(id)));
    var rows =
        Stream.of(
                known.stream().map(it -> row(it, inArbiter, pulse)),
                unknown,
                foreigners.stream().map(MemberRow::foreign))
            .flatMap(part -> part)
            .sorted(Comparator.comparing(MemberRow::name).thenComparingLong(MemberRow::incarnation))
            .toList();
    var differing = member.map(HazelcastArbiter::disagreement).orElse(Duration.ZERO);
    return new Members(
        self.name().value(),
        self.incarnation(),
        rows,
        differing.isZero() && foreigners.isEmpty(),
        differing.toMillis(),
        member.map(HazelcastArbiter::rebuilds).orElse(0L),
        pulse.localHealth());
  }

  @Override
  public List<NameRow> names() {
    return sorted(parts.names().streamClaims());
  }

  @Override
  public Optional<NameRow> name(String name) {
    return parts.services().registry().directory().claim(new ProcessName(name)).map(LiveView::row);
  }

  @Override
  public List<WorkerRow> workers() {
    return parts.fleet().workers().stream().map(LiveView::row).toList();
  }

  @Override
  public List<WorkerRow> workers(String after, int limit) {
    List<WorkerView> page = parts.fleet().workers(after, limit);
    Map<ProcessName, String> jobs = JobStatus.of(parts.fleet(), page, after);
    return page.stream().map(it -> row(it, jobs.getOrDefault(it.name(), status(it)))).toList();
  }

  @Override
  public List<WorkerRow> activeWorkers() {
    return sorted(parts.fleet().stored().active(_ -> true));
  }

  /** Leaves out what cannot fail a check: the names of nodes that are up, and the ids. */
  public Doctor.Snapshot suspects() {
    var members = members();
    var up =
        parts.membership().members().stream().filter(Member::isUp).map(Member::id).collect(toSet());
    var names = sorted(parts.names().streamClaims().filter(it -> !up.contains(it.owner().node())));
    var workers = sorted(parts.fleet().stored().active(_ -> false));
    return new Doctor.Snapshot(members, names, workers, certificate(), readiness());
  }

  private static List<NameRow> sorted(Stream<Claim> claims) {
    return claims.sorted(Comparator.comparing(Claim::name)).map(LiveView::row).toList();
  }

  private static List<WorkerRow> sorted(List<WorkerView> workers) {
    return workers.stream()
        .sorted(Comparator.comparing(WorkerView::name))
        .map(LiveView::row)
        .toList();
  }

  @Override
  public List<MoveRow> moves() {
    return parts.fleet().moves().stream().map(LiveView::row).toList();
  }

  @Override
  public List<ConflictRow> conflicts() {
    return Lists.transform(parts.names().conflicts().reversed(), this::row);
  }

  @Override
  public List<KeptStateRow> keptStates() {
    return parts.fleet().admin().keptStates().list().stream().map(LiveView::row).toList();
  }

  /** Leaves out those that have exited. */
  public List<ProcessRow> processes(List<Pid> pids) {
    var system = parts.system();
    var global = new OwnedNames(parts.services()).of(pids);
    return pids.stream()
        .flatMap(pid -> system.info(pid).stream())
        .map(info -> row(info, global.get(info.pid())))
        .toList();
  }

  @Override
  public Optional<ProcessRow> process(String name) {
    var global = new ProcessName(name);
    return parts
        .names()
        .whereis(global)
        .filter(pid -> pid.node().equals(parts.system().node()))
        .flatMap(parts.system()::info)
        .map(info -> row(info, List.of(global)));
  }

  private MemberRow row(Member member, Set<String> inArbiter, GossipPulse pulse) {
    var id = member.id();
    var metadata = member.metadata();
    boolean isSelf = id.equals(parts.system().node());
    SourceCommit commit = peers.commitOf(id);
    return new MemberRow(
        id.name().value(),
        id.incarnation(),
        member.state().name().toLowerCase(Locale.ROOT),
        member.version(),
        pulse.roundTrip(id.name()).map(time -> time.toNanos() / 1_000).orElse(-1L),
        text(member.gossipAddress()),
        metadata.linkAddress().map(LiveView::text).orElse(""),
        isSelf || parts.transport().peers().contains(id),
        metadata.arbiterAddress().map(LiveView::text).orElse(""),
        inArbiter.contains(id.toString()),
        metadata.arbiterReady(),
        metadata.leaving(),
        metadata.weight(),
        metadata.roles().stream().filter(it -> !it.equals(NodeMetadata.MEMORY_STORE_ROLE)).toList(),
        metadata.protocols().oldest(),
        metadata.protocols().newest(),
        commit.hash(),
        commit.date(),
        peers.appVersionOf(id));
  }

  private static NameRow row(Claim claim) {
    return new NameRow(
        claim.name().value(),
        claim.owner().nodeName().value(),
        claim.owner().toString(),
        claim.epoch());
  }

  private static WorkerRow row(WorkerView worker) {
    return row(worker, status(worker));
  }

  private static WorkerRow row(WorkerView worker, String status) {
    return new WorkerRow(
        worker.name().value(),
        worker.workerType(),
        worker.belongsOn().map(NodeName::value).orElse(""),
        worker.pid().map(pid -> pid.nodeName().value()).orElse(""),
        worker.pid().map(Pid::toString).orElse(""),
        status);
  }

  private static String status(WorkerView worker) {
    if (worker.pid().isPresent()) {
      return "running";
    }
    if (worker.isIdle()) {
      return "idle";
    }
    if (worker.belongsOn().isEmpty()) {
      return "no node can run it";
    }
    return worker.isStateLost() ? "state cannot be reached" : "starting";
  }

  private static MoveRow row(MoveView move) {
    return new MoveRow(
        move.name().value(),
        move.from().value(),
        move.to().value(),
        move.phase(),
        move.isOver(),
        move.age().toMillis());
  }

  private ConflictRow row(Conflict conflict) {
    return new ConflictRow(
        conflict.name().value(),
        conflict.winner().owner().toString(),
        List.of(conflict.loser().owner().toString()),
        Words.of(parts.names().options().resolver()),
        conflict.winner().epoch(),
        conflict.atMillis());
  }

  private static KeptStateRow row(KeptState state) {
    return new KeptStateRow(
        state.worker().value(),
        state.id(),
        state.node().value(),
        state.since().toEpochMilli(),
        state.bytes());
  }

  private static ProcessRow row(ProcessInfo info, List<ProcessName> globalNames) {
    return new ProcessRow(
        info.pid().toString(),
        Stream.concat(info.names().stream(), globalNames.stream())
            .map(ProcessName::value)
            .distinct()
            .collect(joining(", ")),
        info.label(),
        info.status().name().toLowerCase(Locale.ROOT),
        info.mailboxLength(),
        info.handled());
  }

  private static String text(InetSocketAddress address) {
    return HostPort.of(address).toString();
  }
}
