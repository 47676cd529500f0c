package io.roster.node.admin.internal.health;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.transport.internal.netty.LinkProblem;
import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView.Check;
import io.roster.node.admin.NodeView.Members;
import io.roster.node.admin.NodeView.Readiness;
import io.roster.node.fleet.internal.host.storage.StoreStatus;
import io.roster.node.fleet.internal.side.Standing;
import io.roster.node.hazelcast.HazelcastArbiter;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.internal.NameLoss;
import io.roster.node.internal.NodeParts;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.quorum.internal.QuorumHealth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the readiness checks. A node that was ready can become not ready. Thread-safe. */
public final class NodeReadiness {

  static final String NOT_NEEDED =
      "Hazelcast is not needed, because the cluster has voters and keeps no workers in memory";
  private static final String NOT_JOINED = "Hazelcast has not joined yet";

  private static final Set<String> OF_WORKERS = Set.of("arbiter", "healed", "workers");
  private static final String QUORUM = "quorum";
  private static final String LOG = "log";

  /** How long a starting node waits for its last few links. */
  private static final Duration LINKS_WAIT = Duration.ofSeconds(15);

  /** How long it waits for voters to be removed. */
  private static final Duration REMOVAL_WAIT = Duration.ofSeconds(30);

  /** How long it waits for most voters to share the memory store. */
  private static final Duration VOTERS_WAIT = Duration.ofSeconds(30);

  private final NodeParts parts;
  private final long startNanos;
  private volatile boolean wasReady;
  private volatile boolean hadStore;

  public NodeReadiness(NodeParts parts) {
    this.parts = parts;
    startNanos = parts.system().ticker().nowNanos();
  }

  /** The failed checks that have no finding of their own in the verdict. */
  public String failingForVerdict() {
    var checks =
        now().checks().stream().filter(check -> !List.of(QUORUM, LOG).contains(check.name()));
    return Readiness.of(checks.toList()).failing();
  }

  /** Like being ready, but the voters' names wait neither for Hazelcast nor for the workers. */
  public boolean servesNames() {
    boolean needsAll = parts.arbiter().decidesNames() || !parts.quorum().enabled();
    return now().checks().stream()
        .allMatch(it -> it.ok() || (!needsAll && OF_WORKERS.contains(it.name())));
  }

  public boolean hasBeenReady() {
    return wasReady || now().ready();
  }

  Readiness now() {
    var replaced = replaced();
    // A replaced node has a stale view, and its parts are closing.
    if (!replaced.ok()) {
      return Readiness.of(List.of(replaced));
    }
    var checks = new ArrayList<>(List.of(replaced, joined(), linked()));
    checks.addAll(hazelcast());
    var store = parts.fleet().admin().storeStatus();
    store.map(NodeReadiness::side).ifPresent(checks::add);
    var quorum = parts.quorum();
    if (quorum.enabled()) {
      checks.add(quorum(quorum, store.isPresent()));
    }

    obstacleOfWorkers().ifPresent(it -> checks.add(new Check("workers", false, it)));
    // Only at the start: otherwise a heal would take both sides away from their load balancer.
    List<NodeId> unheard = wasReady ? List.of() : peersWithMissingNames();
    Optional<String> obstacle = wasReady ? Optional.empty() : obstacleInLog(!unheard.isEmpty());
    if (obstacle.isPresent()) {
      checks.add(new Check(LOG, false, obstacle.get()));
    } else if (!unheard.isEmpty()) {
      checks.add(new Check("names", false, "waiting for the names of " + unheard));
    } else if (!wasReady
        && parts.log().isPresent()
        && !parts.services().replica().table.doubts.hasTenure()) {
      checks.add(new Check("names", false, "waiting for the names in the voters' log"));
    }
    var readiness = Readiness.of(checks);
    if (readiness.ready()) {
      wasReady = true;
    }
    return readiness;
  }

  private Optional<String> obstacleOfWorkers() {
    var arbiter = parts.arbiter();
    var fleet = parts.fleet().admin();
    // Until the node has moved to the log, another check names the cause.
    if (fleet.store().isJoining() && (arbiter.isStarted() || arbiter.wasDormant())) {
      return Optional.of("has not yet found the workers of its cluster");
    }
    // The first node with workers makes the others start Hazelcast, and its calls need them.
    boolean awaitsVoters =
        !wasReady
            && !parts.hasDatabase()
            && arbiter.isNeeded()
            && (parts.logVersion().isPresent()
                ? parts.services().quorum().isHeld() && fleet.standing() == Standing.JOINING
                : !parts.quorum().enabled() && fleet.awaitsMajority())
            && parts.system().ticker().nowNanos() - startNanos < VOTERS_WAIT.toNanos();
    return Optional.of(fleet.side().scope(true).describeJoining()).filter(_ -> awaitsVoters);
  }

  /** The names arrive through the log. A single voter has no peer whose names it could lack. */
  private Optional<String> obstacleInLog(boolean lacksNames) {
    return parts
        .log()
        .filter(it -> lacksNames || it.leader().isEmpty())
        .flatMap(it -> it.obstacleOf(parts.system().node().name().value()))
        .or(this::removalOfVoters);
  }

  /** An operator stops the removed voters as soon as the last node of the restart is ready. */
  private Optional<String> removalOfVoters() {
    return parts
        .log()
        .filter(it -> it.isChanging() && it.list().containsAll(it.wish()))
        .filter(_ -> parts.system().ticker().nowNanos() - startNanos < REMOVAL_WAIT.toNanos())
        .map(LogHealth::change);
  }

  /** A node that is set aside, or too old for a link, must not take the others out of service. */
  private Stream<NodeId> needed() {
    int oldest = parts.transport().oldestProtocol();
    return parts.membership().members().stream()
        .filter(it -> it.isUp() && it.metadata().protocols().newest() >= oldest)
        .map(Member::id)
        .filter(id -> !parts.sickNodes().isAside(id.name()));
  }

  private List<NodeId> peersWithMissingNames() {
    var transport = parts.transport();
    var workers = parts.services().replica().workers;
    return needed()
        .filter(transport::isLinked)
        .filter(peer -> !parts.names().hasClaimsOf(peer) || !workers.hasListOf(peer))
        .toList();
  }

  /**
   * An outage of the store leaves a node ready: it still has names, and tells callers the reason.
   */
  private static Check side(StoreStatus store) {
    return switch (store.standing()) {
      case WORKING -> new Check("side", true, "it is among the nodes that run the workers");
      case JOINING ->
          new Check(
              "side",
              false,
              store
                  .problem()
                  .orElse(
                      "joining the nodes that run the workers, once their heartbeats show in its database"));
      case OUTSIDE -> new Check("side", false, "cut off from the nodes that run the workers");
    };
  }

  /** The quorum is needed for names, also where workers do not need it. */
  static Check quorum(QuorumHealth quorum, boolean hasDatabase) {
    if (quorum.held()) {
      return new Check(QUORUM, true, "it " + quorum.count());
    }
    String refused =
        hasDatabase
            ? "names and locks are refused, while workers follow the database"
            : "names, locks and calls to workers are refused";
    String cause = quorum.disagreement().map(it -> ", and " + it).orElse("");
    return new Check(QUORUM, false, "it %s%s, so %s".formatted(quorum.count(), cause, refused));
  }

  private Check replaced() {
    if (!parts.nameLoss().isDone()) {
      return new Check("replaced", true, "no newer node has this name");
    }
    NameLoss loss = parts.nameLoss().join();
    String kind = loss.isRefused() ? "a running voter" : "a newer node";
    return new Check("replaced", false, "by " + loss.to() + ", " + kind + " with this name");
  }

  private Check joined() {
    long up = parts.membership().members().stream().filter(Member::isUp).count();
    boolean waits =
        parts.services().seeds().isWaiting(parts.membership(), parts.system().ticker().nowNanos());
    return new Check(
        "joined",
        !waits,
        waits ? "looking for the seeds" : up + (up == 1 ? " member is up" : " members are up"));
  }

  private Check linked() {
    var self = parts.system().node();
    var linked = parts.transport().peers();
    var missing = needed().filter(id -> !id.equals(self) && !linked.contains(id)).toList();
    if (missing.isEmpty()) {
      return new Check("linked", true, linked.size() + " links are up" + relays());
    }
    var problems = parts.transport().problems();
    boolean hasWaited =
        wasReady || parts.system().ticker().nowNanos() - startNanos >= LINKS_WAIT.toNanos();
    return linked(
        linked.size(),
        missing.stream().map(id -> "no link to " + id + reason(problems, id)).toList(),
        hasWaited);
  }

  /**
   * A node with three quarters of its links is ready, or one unreachable node would take all others
   * out of service.
   */
  static Check linked(int links, List<String> missing, boolean hasWaited) {
    boolean isEnough = hasWaited && links >= 3 * missing.size();
    return new Check(
        "linked", isEnough, (isEnough ? Doctor.WARNING : "") + String.join("; ", missing));
  }

  private String relays() {
    return parts.transport().relays().entrySet().stream()
        .map(link -> ", to " + link.getKey() + " via " + link.getValue())
        .collect(Collectors.joining());
  }

  private static String reason(Map<NodeName, LinkProblem> problems, NodeId id) {
    var problem = problems.get(id.name());
    return problem == null ? "" : " (" + problem.reason() + ")";
  }

  private List<Check> hazelcast() {
    var arbiter = parts.arbiter();
    if (!arbiter.isNeeded()) {
      return passed(NOT_NEEDED);
    }
    var checks =
        arbiter
            .member()
            .map(it -> List.of(arbiter(it), healed(it)))
            .orElseGet(
                () ->
                    List.of(
                        new Check("arbiter", false, NOT_JOINED),
                        healed(Duration.ZERO, List.of(), List.of())));
    if (checks.stream().allMatch(Check::ok)) {
      hadStore = true;
    } else if (wasReady && !hadStore && arbiter.wasDormant()) {
      // Otherwise the first node with workers would take all others out of service.
      return passed("Hazelcast is starting for the first workers");
    }
    return checks;
  }

  private static List<Check> passed(String detail) {
    return List.of(new Check("arbiter", true, detail), new Check("healed", true, detail));
  }

  private Check arbiter(HazelcastArbiter member) {
    boolean hasDatabase = parts.hasDatabase();
    // Before isReady, because this wait ends after the member has joined.
    if (member.isWaitingForVersion()) {
      // With a database, workers do not need Hazelcast, and other nodes register the names.
      return new Check(
          "arbiter",
          hasDatabase,
          "waiting until no other version runs: "
              + HazelcastVersion.describe(parts.membership().members()));
    }
    boolean ready = member.isReady();
    // Only a node that has just joined waits for the copies. That holds a rolling restart, while
    // the survivors of a crash stay ready.
    if (ready && !hasDatabase && !member.hasReceivedCopies()) {
      return new Check("arbiter", false, "waiting for its copies of the states");
    }
    return new Check(
        "arbiter",
        ready,
        ready ? "Hazelcast has joined, " + member.members().size() + " members" : NOT_JOINED);
  }

  private Check healed(HazelcastArbiter member) {
    var missing = member.workingWithout();
    if (!missing.isEmpty() && member.foreignMembers().isEmpty()) {
      return new Check(
          "healed",
          true,
          "Hazelcast lacks " + missing + "; its larger part stores names and workers");
    }
    var unknown =
        UnknownMembers.of(parts.membership().members(), member.members()).stream()
            .map(NodeId::toString)
            .toList();
    return healed(member.disagreement(), unknown, member.foreignMembers());
  }

  /**
   * Compares the members of gossip and Hazelcast.
   *
   * @param unknown nodes that Hazelcast counts and gossip does not know; they may be joining
   * @param foreigners addresses of Hazelcast members that belong to no node
   */
  static Check healed(Duration differing, List<String> unknown, List<String> foreigners) {
    boolean lasting = differing.compareTo(Members.DISAGREEMENT_MAX) >= 0;
    var unexpected = new ArrayList<>(foreigners);
    if (lasting) {
      unexpected.addAll(unknown);
    }
    if (!unexpected.isEmpty()) {
      return new Check(
          "healed", false, "Hazelcast has members that gossip does not know: " + unexpected);
    }
    return new Check(
        "healed",
        !lasting,
        differing.isZero()
            ? "gossip and Hazelcast list the same members"
            : "gossip and Hazelcast have disagreed for " + differing.toMillis() + " ms");
  }
}
