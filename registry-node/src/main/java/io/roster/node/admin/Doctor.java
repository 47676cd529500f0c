package io.roster.node.admin;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.ProtocolVersions;
import io.roster.node.admin.NodeView.Check;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.NameRow;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.internal.metrics.StoreHealth;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.MajorityHealth;
import io.roster.node.quorum.internal.QuorumHealth;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The consistency checks of {@code roster doctor}. A ghost is a name whose owner's node is down. An
 * orphan is a worker that should run but does not.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Doctor {

  /** The start of the detail of a check that passes, but deserves attention. */
  public static final String WARNING = "warning: ";

  private static final int EXAMPLES_MAX = 5;
  private static final Comparator<ProtocolVersions> BY_VERSION =
      Comparator.comparingInt(ProtocolVersions::oldest).thenComparingInt(ProtocolVersions::newest);

  private Doctor() {}

  /** The state of one node at one time. */
  public record Snapshot(
      NodeView.Members members,
      List<NameRow> names,
      List<NodeView.WorkerRow> workers,
      Check certificate,
      NodeView.Readiness readiness) {

    public static Snapshot of(NodeView view) {
      return new Snapshot(
          view.members(), view.names(), view.activeWorkers(), view.certificate(), view.readiness());
    }
  }

  public static List<Check> examine(Snapshot node) {
    var checks = new ArrayList<Check>();
    var up =
        node.members().members().stream()
            .filter(MemberRow::isUp)
            .map(member -> member.name() + "#" + member.incarnation())
            .collect(Collectors.toSet());
    checks.add(
        check(
            "no ghosts",
            node.names().stream()
                .filter(row -> up.stream().noneMatch(id -> row.pid().startsWith("<" + id + ".")))
                .map(NameRow::name)
                .toList(),
            "name whose owner's node is down",
            "names whose owner's node is down"));
    checks.add(
        check(
            "no orphans",
            node.workers().stream()
                .filter(worker -> worker.node().isEmpty() && !worker.status().equals("idle"))
                .map(NodeView.WorkerRow::name)
                .toList(),
            "worker that should run but does not",
            "workers that should run but do not"));
    checks.add(new Check("views agree", node.members().viewsAgree(), node.members().views()));
    checks.add(protocols(node.members().members().stream().filter(MemberRow::isUp).toList()));
    checks.add(node.certificate());
    checks.addAll(node.readiness().checks());
    return List.copyOf(checks);
  }

  /** A node that is set aside is a warning, even while it seems dead, unless it stays so. */
  static List<Check> examineNodes(List<MemberRow> members, List<String> gone, Diagnosis diagnosis) {
    var aside =
        Sets.difference(diagnosis.aside(), diagnosis.dead()).stream().map(NodeName::value).toList();
    var others = members.stream().filter(it -> !aside.contains(it.name())).toList();
    String sick =
        diagnosis.sick().isEmpty()
            ? "0 nodes are known to be sick"
            : WARNING + String.join("; ", diagnosis.lines());
    return List.of(examineMembers(others, gone), new Check("no sick nodes", true, sick));
  }

  /**
   * A member that has left is no fault. A dead one fails the check until it starts again, gossip
   * forgets it, or the operator names it in {@code gone}.
   */
  static Check examineMembers(List<MemberRow> members, List<String> gone) {
    List<String> dead = namesIn("dead", members);
    List<String> missed = dead.stream().filter(name -> !gone.contains(name)).toList();
    List<String> accepted = dead.stream().filter(gone::contains).toList();
    List<String> suspects = namesIn("suspect", members);
    var check =
        check(
            "no dead nodes",
            missed,
            "node that has crashed or is cut off",
            "nodes that have crashed or are cut off");
    return new Check(
        check.name(),
        check.ok(),
        check.detail()
            + (check.ok() ? "" : "; start them, or pass --gone NODE if they will not return")
            + (accepted.isEmpty() ? "" : "; dead, but accepted as gone: " + examples(accepted))
            + (suspects.isEmpty() ? "" : "; not responding: " + examples(suspects)));
  }

  private static List<String> namesIn(String state, List<MemberRow> members) {
    return members.stream().filter(it -> it.state().equals(state)).map(MemberRow::name).toList();
  }

  static List<Check> examineStore(StoreHealth store) {
    long ids = store.ids().values().stream().mapToLong(count -> count).sum();
    String replies =
        String.format(Locale.ROOT, "%s replies; ids stored: %,d", store.location(), ids);
    boolean isUp = store.problem().isEmpty();
    boolean isDurable = store.warnings().isEmpty();
    return List.of(
        new Check("store", isUp, isUp ? replies : store.outage()),
        unless(
            "store history",
            Optional.of(store.goneBack()).filter(it -> !it.isEmpty()),
            "no loss of writes was found in the last hour"),
        new Check(
            "store settings",
            isDurable,
            isDurable
                ? "no known setting weakens the guarantees"
                : String.join("; ", store.warnings())),
        check(
            "all working",
            store.outsiders(),
            "member that is up but not on the working side",
            "members that are up but not on the working side"));
  }

  static List<Check> examineMemory(StoredStates states) {
    String fill =
        String.format(
            Locale.ROOT,
            "%d %% full; bytes in one copy: %,d",
            states.fillPercent(),
            states.bytes());
    return List.of(
        unless("room for states", states.fillProblem(), fill),
        unless("states reachable", states.lostProblem(), "every id has a reachable copy"),
        unless(
            "no lost states",
            states.lostAtStopProblem(),
            "no loss by a stop of all nodes is known"));
  }

  /** Whether the quorum is held is a check of readiness. */
  static List<Check> examineQuorum(QuorumHealth quorum) {
    var checks = new ArrayList<Check>();
    if (quorum.enabled() || quorum.disagreement().isPresent()) {
      checks.add(unless("same voters", quorum.disagreement(), "no linked node has other voters"));
    }
    if (quorum.enabled() && quorum.held()) {
      var warnings = quorum.warnings();
      String detail =
          warnings.isEmpty()
              ? "the quorum survives the loss of a voter"
              : WARNING + String.join("; ", warnings);
      checks.add(new Check("spare voters", true, detail));
    }
    return checks;
  }

  /** Empty with voters. A node that only waits for its lease gets a warning. */
  static Optional<Check> examineMajority(Majority majority) {
    var health = MajorityHealth.of(majority);
    boolean isWaiting = !health.held() && health.absent().isEmpty();
    String detail =
        health.held() ? health.describeList() : (isWaiting ? WARNING : "") + health.refusal();
    return Optional.of(new Check("majority", health.held() || isWaiting, detail))
        .filter(_ -> majority.hasList());
  }

  /** A voter that still votes, with a slow disk or without any, is only a warning. */
  static List<Check> examineLog(LogStatus status) {
    var log = LogHealth.of(status);
    boolean areUsable = log.voters().stream().noneMatch(LogHealth.Row::hasFailed);
    var findings = new ArrayList<>(log.troubles());
    var inMemory =
        log.voters().stream()
            .filter(LogHealth.Row::lacksDirectory)
            .map(LogHealth.Row::name)
            .toList();
    if (!inMemory.isEmpty()) {
      findings.add(
          "no data directory on %s: if most voters restart, confirmed changes can be lost; set --data-dir"
              .formatted(examples(inMemory)));
    }
    String logs =
        findings.isEmpty()
            ? "each present voter has a usable log on disk"
            : (areUsable ? WARNING : "") + String.join("; ", findings);
    Optional<String> outage = log.outage().map(it -> it + status.remedy());
    return List.of(
        unless("leader", outage.or(status::refusal), log.leader() + " leads the voters"),
        examineList(status),
        unless("voters agree", divergence(status), "no voter's state is known to differ"),
        new Check("voter logs", areUsable, logs));
  }

  /** A change that is under way needs no operator. */
  private static Check examineList(LogStatus status) {
    var change = status.change();
    var faults = new ArrayList<String>();
    if (!status.otherLogs().isEmpty()) {
      faults.add("the log of %s is not that of the other voters".formatted(status.otherLogs()));
    }
    status.voters().stream()
        .filter(it -> it.role() == LogStatus.Role.JOINING)
        .forEach(it -> faults.add("voter " + it.name() + " runs, but does not vote"));
    boolean isSound = faults.isEmpty() && change.obstacle().isEmpty();
    change.describe().ifPresent(faults::add);
    String detail =
        faults.isEmpty()
            ? "the voters are " + change.list() + ", as --quorum wishes"
            : (isSound ? WARNING : "") + String.join("; ", faults);
    return new Check("voter list", isSound, detail);
  }

  private static Optional<String> divergence(LogStatus status) {
    var stopped =
        status.voters().stream()
            .filter(it -> it.differs() && it.role() != LogStatus.Role.VOTING)
            .map(it -> it.name().value())
            .toList();
    return status
        .dispute()
        .or(
            () ->
                Optional.of(
                        "the state of %s differs from that of the majority"
                            .formatted(examples(stopped)))
                    .filter(_ -> !stopped.isEmpty()));
  }

  static Check examineLetters(DeadLetterCount count) {
    return unless("no dead letters", count.problem(), "0 workers have dead letters");
  }

  private static Check unless(String name, Optional<String> problem, String otherwise) {
    return new Check(name, problem.isEmpty(), problem.orElse(otherwise));
  }

  /** Checks that nodes have equal replicas. Each maps names to pids, and is keyed by its node. */
  public static Check compare(Map<String, Map<String, String>> replicas) {
    List<String> differing =
        replicas.values().stream()
            .flatMap(replica -> replica.entrySet().stream())
            .filter(
                owner -> !replicas.values().stream().allMatch(it -> it.entrySet().contains(owner)))
            .map(Map.Entry::getKey)
            .distinct()
            .sorted()
            .toList();
    return check(
        "replicas equal",
        differing,
        "name that differs between " + replicas.keySet(),
        "names that differ between " + replicas.keySet());
  }

  /** Also lists the versions in use, which shows the progress of a rolling upgrade. */
  private static Check protocols(List<MemberRow> up) {
    var byVersion =
        up.stream()
            .collect(
                Collectors.groupingBy(
                    Doctor::protocols,
                    () -> new TreeMap<>(BY_VERSION),
                    Collectors.mapping(MemberRow::name, Collectors.toList())));
    var incompatible = new ArrayList<String>();
    for (var older : byVersion.entrySet()) {
      for (var newer : byVersion.tailMap(older.getKey()).entrySet()) {
        if (!older.getKey().overlaps(newer.getKey())) {
          incompatible.add(describe(older) + " and " + describe(newer));
        }
      }
    }
    var check =
        check(
            "protocols meet",
            incompatible,
            "pair of protocol versions that have none in common",
            "pairs of protocol versions that have none in common");
    var mixture =
        byVersion.size() == 1
            ? "all speak " + byVersion.firstKey()
            : byVersion.entrySet().stream()
                .map(entry -> entry.getValue().size() + " speak " + entry.getKey())
                .collect(Collectors.joining(", "));
    return new Check(check.name(), check.ok(), check.detail() + "; " + mixture);
  }

  private static ProtocolVersions protocols(MemberRow member) {
    return new ProtocolVersions(member.protocolOldest(), member.protocolNewest());
  }

  private static String describe(Map.Entry<ProtocolVersions, List<String>> users) {
    return users.getKey() + " of " + examples(users.getValue());
  }

  private static String examples(List<String> names) {
    return names.stream().limit(EXAMPLES_MAX).collect(Collectors.joining(", "))
        + (names.size() > EXAMPLES_MAX ? ", …" : "");
  }

  private static Check check(String name, List<String> wrong, String one, String many) {
    if (wrong.isEmpty()) {
      return new Check(name, true, "0 " + many);
    }
    String what = wrong.size() == 1 ? one : many;
    return new Check(name, false, wrong.size() + " " + what + ": " + examples(wrong));
  }
}
