package io.roster.node.admin.internal.probe;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.HolderJournal;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.internal.supervisor.DownSupervisors;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.Member;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.NodeView;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.internal.NodeParts;
import io.roster.node.internal.metrics.NodeScans;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.locks.internal.LockSide;
import io.roster.node.names.internal.conflict.LockMajority;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.start.StartGate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the command that has started this node what the node knows. Other nodes lack these routes,
 * which are no API. Thread-safe.
 */
public final class NodeProbe {
  /** The system property that is true on the nodes that run the modules of a drill. */
  public static final String PROPERTY = "roster.drill.app";

  /** Takes {@code after}: the serial number of the last sample that the caller has. */
  public static final String SAMPLE = "/internal/sample";

  /**
   * Takes {@code since} in epoch milliseconds, because a database may have rows of earlier runs.
   */
  public static final String STORED = "/internal/stored";

  /** Answers with a {@link StatePage}. Takes {@code after}: a name. */
  public static final String STATES = "/internal/states";

  /**
   * The holder of a name.
   *
   * @param id stays the same when a lease changes its host
   * @param node where the holder runs; empty for a program outside the cluster
   * @param runsHere whether the holder runs on the node that lists it. For a program outside the
   *     cluster, the host of its lease says so
   * @param holder describes it
   */
  public record Owner(String id, String node, boolean runsHere, String holder) {

    /** For a process. */
    public Owner(String pid, String node, boolean runsHere) {
      this(pid, node, runsHere, pid);
    }

    public boolean isLease() {
      return id.startsWith("lease ");
    }

    /** Its node, or else the description of a holder outside the cluster. */
    public String place() {
      return node.isEmpty() ? holder : node;
    }
  }

  /**
   * The state of the node.
   *
   * @param obstacle why it is not ready, or empty
   * @param majorityList empty with voters, or with locks on every side
   */
  public record Status(
      String obstacle,
      Set<String> members,
      List<String> majorityList,
      List<String> downSupervisors,
      List<String> downChildren) {}

  /**
   * It has the changes of the names since the sample before. That with the serial number 1 has all
   * names.
   */
  public record Sample(long serial, Status status, Map<String, Owner> changed, Set<String> gone) {}

  /** The workers with kept states and with dead letters, and descriptions of lost states. */
  public record Stored(List<String> kept, List<String> deadLetters, List<String> losses) {}

  private final NodeParts parts;
  private final NodeView view;
  private Map<String, Owner> reported = Map.of();
  private long serial;

  private NodeProbe(NodeParts parts, NodeView view) {
    this.parts = parts;
    this.view = view;
  }

  public static void install(AdminRoutes routes, NodeParts parts, NodeView view, NodeScans scans) {
    if (Boolean.getBoolean(PROPERTY) || System.getenv(ParentTerms.VARIABLE) != null) {
      var probe = new NodeProbe(parts, view);
      routes.get(SAMPLE, it -> probe.sample(it.number("after", 0)));
      routes.get(STATES, it -> StatePage.read(parts.fleet(), it.optional("after", "")));
      routes.get(
          STORED,
          it -> probe.stored(it.number("since", 0), scans.states().orElse(StoredStates.NONE)));
    }
  }

  private synchronized Sample sample(long after) {
    if (after != serial) {
      serial = 0;
      reported = Map.of();
    }
    var now = new HashMap<String, Owner>();
    parts.names().streamClaims().forEach(it -> now.put(it.name().value(), owner(it.owner())));
    var changed = ImmutableMap.copyOf(Sets.difference(now.entrySet(), reported.entrySet()));
    var gone = Set.copyOf(Sets.difference(reported.keySet(), now.keySet()));
    reported = now;
    Status status = status();
    if (status.obstacle().isEmpty()) {
      HolderJournal.recordWrites(); // not earlier, when it would slow the start
    }
    return new Sample(++serial, status, changed, gone);
  }

  private Owner owner(Pid pid) {
    NodeId self = parts.system().node();
    LeaseSummary lease = parts.services().registry().leases().find(pid).orElse(null);
    if (lease == null) {
      boolean runsHere = pid.node().equals(self) && parts.system().isAlive(pid);
      return new Owner(pid.toString(), pid.nodeName().value(), runsHere);
    }
    ClaimHolder holder = lease.holder();
    boolean runsHere =
        holder.node().isEmpty() ? lease.host().equals(self) : lease.origin().isOf(self);
    return new Owner("lease " + holder.lease(), holder.node(), runsHere, holder.describe());
  }

  private Status status() {
    ProcessSystem system = parts.system();
    var side = LockSide.of(system);
    return new Status(
        StartGate.of(system).hasStarted() ? view.readiness().failing() : "its modules are starting",
        parts.membership().members().stream()
            .filter(Member::isUp)
            .map(it -> it.id().name().value())
            .collect(Collectors.toSet()),
        side.standing() == LockMajority.Standing.EXEMPT
            ? List.of()
            : side.list().stream().map(NodeName::value).toList(),
        DownSupervisors.of(system).descriptions(),
        DownChildren.of(system).labels());
  }

  private Stored stored(long sinceMs, StoredStates states) {
    if (parts.fleet().types().isEmpty()) {
      return new Stored(List.of(), List.of(), List.of());
    }
    return new Stored(
        view.keptStates().stream()
            .filter(it -> it.sinceMs() >= sinceMs)
            .map(NodeView.KeptStateRow::worker)
            .distinct()
            .toList(),
        deadLetters(sinceMs),
        Stream.concat(states.lostProblem().stream(), states.lostAtStopProblem().stream()).toList());
  }

  /** Reads on past the letters of earlier runs, which could fill any one page. */
  private List<String> deadLetters(long sinceMs) {
    var inspector = parts.fleet().admin().inspector();
    int max = DeadLetterCount.WORKERS_MAX;
    var letters = new ArrayList<String>();
    var page = inspector.withDeadLetters("", max);
    while (!page.isEmpty() && letters.size() < max) {
      for (var name : page) {
        inspector.find(name).stream()
            .flatMap(it -> it.mail().dead().stream())
            .filter(it -> it.millis() >= sinceMs)
            .findFirst()
            .ifPresent(it -> letters.add(name + " (" + it.reason() + ")"));
      }
      page = inspector.withDeadLetters(page.getLast().value(), max);
    }
    return letters;
  }
}
