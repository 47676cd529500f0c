package io.roster.node.admin;

import io.roster.node.admin.picture.Verdict;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.fleet.Fleet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of a node, for operators. Record components are JSON keys, and absent text values are
 * empty. Thread-safe. Only {@link #keptStates} and {@link #workers} read the store, and throw
 * {@link IllegalStateException} if that does not reply.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public interface NodeView {

  Readiness readiness();

  /** The state of the whole cluster in words. */
  Verdict verdict();

  /** Fails if the node's certificate expires soon. */
  Check certificate();

  /** All members, as gossip, the links and Hazelcast see them. */
  Members members();

  /** The global names in this node's replica, sorted. */
  List<NameRow> names();

  Optional<NameRow> name(String name);

  /** The workers that should run, sorted by name. It reads every id. */
  List<WorkerRow> workers();

  /** One page of the workers. See {@link Fleet#workers(String, int)}. */
  default List<WorkerRow> workers(String after, int limit) {
    Comparator<String> byBytes =
        Comparator.comparing(
            name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);
    return workers().stream()
        .filter(row -> byBytes.compare(row.name(), after) > 0)
        .sorted(Comparator.comparing(WorkerRow::name, byBytes))
        .limit(limit)
        .toList();
  }

  /** Like {@link #workers()}, but without the idle ids, which it does not read. */
  default List<WorkerRow> activeWorkers() {
    return workers();
  }

  /** Recent worker moves to or from this node, newest first. */
  List<MoveRow> moves();

  /** Recent name conflicts, newest first. */
  List<ConflictRow> conflicts();

  /** Worker states that could not be merged after a split. */
  List<KeptStateRow> keptStates();

  /** The owner of a global name, if it runs on this node. */
  Optional<ProcessRow> process(String name);

  /** A node is ready if all checks pass. */
  record Readiness(boolean ready, List<Check> checks) {

    public static Readiness of(List<Check> checks) {
      return new Readiness(checks.stream().allMatch(Check::ok), List.copyOf(checks));
    }

    /** Describes the failed checks. */
    public String failing() {
      return checks.stream()
          .filter(check -> !check.ok())
          .map(check -> check.name() + ": " + check.detail())
          .collect(Collectors.joining("; "));
    }
  }

  record Check(String name, boolean ok, String detail) {}

  /**
   * The members that {@code node} knows, sorted by name.
   *
   * @param viewsAgree whether gossip and Hazelcast list the same members
   * @param arbiterRebuilds how often the node restarted its Hazelcast member because they did not
   * @param localHealth gossip's local health score; zero is healthy
   */
  record Members(
      String node,
      long incarnation,
      List<MemberRow> members,
      boolean viewsAgree,
      long viewsDisagreeMs,
      long arbiterRebuilds,
      int localHealth) {

    /** How long gossip and Hazelcast may disagree, as they do while a node joins. */
    public static final Duration DISAGREEMENT_MAX = Duration.ofSeconds(10);

    /** Whether a Hazelcast member is foreign, or unknown to gossip for longer than a join takes. */
    public boolean isIntruder(MemberRow member) {
      return member.isForeign()
          || (member.state().equals(MemberRow.UNKNOWN)
              && viewsDisagreeMs >= DISAGREEMENT_MAX.toMillis());
    }

    /** Describes whether gossip and Hazelcast agree. */
    public String views() {
      var foreigners = members.stream().filter(MemberRow::isForeign).map(MemberRow::name).toList();
      if (!foreigners.isEmpty()) {
        return "Hazelcast has members that belong to no node: " + String.join(", ", foreigners);
      }
      if (viewsAgree && members.stream().noneMatch(it -> it.isUp() && !it.arbiter().isEmpty())) {
        return "no node runs Hazelcast";
      }
      return viewsAgree
          ? "gossip and Hazelcast agree"
          : String.format(
              Locale.ROOT, "gossip and Hazelcast have disagreed for %.1f s", viewsDisagreeMs / 1e3);
    }
  }

  /**
   * One member. {@code gossip}, {@code link} and {@code arbiter} are its addresses.
   *
   * @param state alive, suspect, dead, left, {@link #UNKNOWN} or {@link #FOREIGN}
   * @param version grows when the member refutes a suspicion or changes its metadata
   * @param roundTripMicros the smoothed round-trip time of gossip probes, or -1
   * @param linked whether this node has a link to it; true for this node
   * @param inArbiter whether this node's Hazelcast member lists it
   * @param arbiterReady whether it reports that its Hazelcast member has joined
   * @param commit of its build; empty, like {@code commitDate}, unless it is this or a linked node
   * @param appVersion of its application; empty like {@code commit}, or if the node knows none
   */
  record MemberRow(
      String name,
      long incarnation,
      String state,
      long version,
      long roundTripMicros,
      String gossip,
      String link,
      boolean linked,
      String arbiter,
      boolean inArbiter,
      boolean arbiterReady,
      boolean leaving,
      int weight,
      List<String> roles,
      int protocolOldest,
      int protocolNewest,
      String commit,
      String commitDate,
      String appVersion) {

    /** The state of a node that Hazelcast lists but gossip does not know. */
    public static final String UNKNOWN = "unknown";

    /** The state of a Hazelcast member that belongs to no node. */
    public static final String FOREIGN = "foreign";

    public static MemberRow unknown(
        String name, long incarnation, boolean linked, SourceCommit commit) {
      return inHazelcastAlone(name, incarnation, UNKNOWN, linked, commit);
    }

    public static MemberRow foreign(String address) {
      return inHazelcastAlone(address, 0, FOREIGN, false, SourceCommit.UNKNOWN);
    }

    private static MemberRow inHazelcastAlone(
        String name, long incarnation, String state, boolean linked, SourceCommit commit) {
      return new MemberRow(
          name,
          incarnation,
          state,
          0,
          -1,
          "",
          "",
          linked,
          "",
          true,
          false,
          false,
          0,
          List.of(),
          1,
          1,
          commit.hash(),
          commit.date(),
          "");
    }

    public boolean isForeign() {
      return state.equals(FOREIGN);
    }

    public boolean isUp() {
      return state.equals("alive") || state.equals("suspect");
    }
  }

  record NameRow(String name, String node, String pid, long epoch) {}

  /** {@code home} is the node that the ring assigns; {@code node} is where the worker runs. */
  record WorkerRow(String name, String type, String home, String node, String pid, String status) {}

  record MoveRow(String name, String from, String to, String phase, boolean over, long tookMs) {}

  /** {@code atMs} is in epoch milliseconds. */
  record ConflictRow(
      String name, String winner, List<String> losers, String resolver, long epoch, long atMs) {}

  /**
   * The process that wrote the state ran on {@code node} from {@code sinceMs} (epoch milliseconds).
   */
  record KeptStateRow(String worker, String id, String node, long sinceMs, int bytes) {}

  /** {@code name} lists the local and global names of the process. */
  record ProcessRow(
      String pid, String name, String kind, String status, long mailbox, long handled) {}
}
