package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.node.admin.picture.NodeStatus.State;
import io.roster.node.common.internal.meters.DeadLetterCount;
import io.roster.node.internal.metrics.StoreHealth;
import io.roster.node.internal.metrics.StoredStates;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogStatuses;
import io.roster.node.log.internal.VoterChange;
import io.roster.node.quorum.internal.QuorumHealth;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class FindingsTest {

  private static final Findings.Workers RUNNING =
      new Findings.Workers(
          Map.of("a", 600, "c", 600),
          0,
          0,
          0,
          0,
          0,
          StoredStates.NONE,
          false,
          DeadLetterCount.NONE);

  @ParameterizedTest
  @CsvSource({"0, bad", "3599, bad", "3600, good"})
  void a_store_that_has_gone_back_is_shown_for_an_hour(int seconds, String level) {
    String text = StoreHealth.goneBack(Optional.of(Instant.EPOCH), Instant.ofEpochSecond(seconds));
    var store =
        new StoreHealth("db:1", "", false, List.of("a"), List.of(), Map.of(), List.of(), text);

    var verdict =
        Findings.verdict(from("", QuorumHealth.OFF), List.of(up("a")), RUNNING, Optional.of(store));

    assertThat(verdict.level()).isEqualTo(level);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UP       |  0 | 0 | good | All 3 nodes are up, 1,200 workers running
          DEAD     | 42 | 0 | bad  | b is dead, 42 workers restarted elsewhere
          DEAD     |  1 | 2 | bad  | b is dead, 1 worker restarted elsewhere, 2 not yet
          DEAD     |  0 | 2 | bad  | b is dead, 2 workers not restarted yet
          DEAD     |  0 | 0 | bad  | b is dead
          CUT_OFF  | 42 | 0 | bad  | Split: b is cut off from a and c, 42 workers restarted on this side
          SUSPECT  |  0 | 0 | warn | b is not responding
          DRAINING | 42 | 0 | busy | b is drained, 42 workers moved elsewhere
          LEFT     | 42 | 0 | busy | b has left, 42 workers moved elsewhere
          STARTING |  0 | 0 | busy | b is starting
          """)
  void only_a_cluster_whose_nodes_are_all_up_is_good(
      State state, int resumed, int pending, String level, String headline) {
    var b = new NodeStatus("b", state, resumed, pending, "");

    var verdict = verdict("", List.of(up("a"), b, up("c")), RUNNING);

    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.headline()).isEqualTo(headline);
  }

  @Test
  void the_most_serious_finding_is_the_headline_and_the_others_follow() {
    var nodes =
        List.of(
            up("a"),
            new NodeStatus("b", State.DEAD, 0, 0, ""),
            new NodeStatus("c", State.DRAINING, 3, 0, "d"));
    var workers =
        new Findings.Workers(
            Map.of("c", 2), 7, 1, 4, 2, 0, StoredStates.NONE, false, DeadLetterCount.NONE);

    assertThat(verdict("linked: no link to e", nodes, workers).line())
        .isEqualTo(
            "b is dead; the state of 4 workers cannot be reached; "
                + "a is not ready (linked: no link to e); 1 worker is not running; "
                + "a reaches c only through d; c is draining, 3 workers moved elsewhere, 2 to go; "
                + "2 of 3 nodes are up, 2 workers running, 7 idle");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''      | false | '' | ''    | good | 2 nodes are up, 1,200 workers running
          refused | true  | '' | fsync | bad  | the store at db:1 cannot be reached: refused
          ''      | true  | '' | fsync | bad  | a is cut off from the working side, and refuses calls to workers
          ''      | false | c  | fsync | warn | c is not on the working side: check the connection to the store
          ''      | false | '' | fsync | warn | the store may lose writes: fsync
          """)
  void the_verdict_names_the_most_serious_problem_of_the_store(ArgumentsAccessor row) {
    var store =
        new StoreHealth(
            "db:1",
            text(row, 0),
            Boolean.parseBoolean(text(row, 1)),
            List.of("a"),
            List.of(text(row, 2)),
            Map.of(),
            text(row, 3).lines().toList(),
            "");
    var verdict =
        Findings.verdict(
            from("", QuorumHealth.OFF), List.of(up("a"), up("c")), RUNNING, Optional.of(store));
    assertThat(verdict.level()).isEqualTo(text(row, 4));
    assertThat(verdict.headline()).isEqualTo(text(row, 5));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.799 | 0 |    0 |  0 | good | 1 node is up
          0.8   | 0 |    0 |  0 | warn | the memory store is 80 % full: delete workers
          0.999 | 0 |    0 | 57 | warn | the memory store is 99 % full
          1     | 0 |    0 | 57 | bad  | the memory store is full, and refuses new ids and growth
          1     | 2 |    0 | 57 | bad  | 2 % of the ids have no reachable copy
          1     | 9 | 1200 | 57 | bad  | 1,200 states are missing from the memory store
          0     | 0 |    0 |  1 | warn | 1 state is set aside
          """)
  void the_verdict_names_the_most_serious_problem_of_the_states(ArgumentsAccessor row) {
    var states =
        new StoredStates(
            Map.of(),
            Long.parseLong(text(row, 3)),
            Double.parseDouble(text(row, 0)),
            0,
            Integer.parseInt(text(row, 1)),
            Long.parseLong(text(row, 2)));
    var workers =
        new Findings.Workers(Map.of(), 0, 0, 0, 0, 0, states, false, DeadLetterCount.NONE);

    var verdict = verdict("", List.of(up("a")), workers);

    assertThat(verdict.level()).isEqualTo(text(row, 4));
    assertThat(verdict.headline()).startsWith(text(row, 5));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"1 | 1 worker has", "2 | 2 workers have", "1000 | 1,000 or more workers have"})
  void dead_letters_are_a_warning(int count, String subject) {
    var workers =
        new Findings.Workers(
            Map.of(), 0, 0, 0, 0, 0, StoredStates.NONE, false, new DeadLetterCount(count));

    var verdict = verdict("", List.of(up("a")), workers);

    assertThat(verdict.level()).isEqualTo("warn");
    assertThat(verdict.headline()).startsWith(subject + " dead letters");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a b c | '' | good | 1 node is up
          a b c | d  | warn | the option --quorum differs on d
          a b   | '' | warn | the loss of one more voter ends the quorum
          a     | '' | bad  | No quorum: a reaches 1 of 3 voters and needs 2 (missing: b, c), so it refuses names, locks and calls
          """)
  void the_verdict_shows_the_quorum(String reached, String other, String level, String headline) {
    var reachable = List.of(reached.split(" "));
    var quorum =
        new QuorumHealth(
            true, reachable.size() > 1, List.of("a", "b", "c"), reachable, other.lines().toList());

    var verdict = Findings.verdict(from("", quorum), List.of(up("a")), RUNNING, Optional.empty());

    assertThat(verdict.level()).isEqualTo(level);
    assertThat(verdict.headline()).startsWith(headline);
  }

  @ParameterizedTest
  @CsvSource({
    "'', warn, voter b cannot use its log",
    "for 9 s, bad, new names and locks are refused"
  })
  void a_fault_of_the_log_has_a_short_headline_and_its_reason_below(
      String refusal, String level, String headline) {
    var seat =
        new LogStatus.Seat(
            new NodeName("b"), LogStatus.Role.JOINING, 0, "damaged", false, false, 0);
    var log =
        LogStatuses.of(
            Optional.of(new NodeName("a")),
            List.of(seat),
            Map.of(),
            refusal.lines().findAny(),
            false);
    var from =
        new Findings.Viewpoint(
            "a",
            "",
            QuorumHealth.OFF,
            Optional.of(log),
            Map.of(),
            List.of(),
            List.of(),
            Optional.empty());

    var verdict = Findings.verdict(from, List.of(up("a")), RUNNING, Optional.empty());

    assertThat(verdict).returns(level, Verdict::level).returns(headline, Verdict::headline);
    assertThat(verdict.details()).startsWith(log.refusal().orElse("voter b: damaged"));
  }

  @ParameterizedTest
  @CsvSource({"c, ''", "c d, 'the option --quorum differs on c, d; '"})
  void the_nodes_whose_voters_differ_are_named_once(String disagreeing, String further) {
    var voters = List.of("a", "b", "c");
    var quorum = new QuorumHealth(true, true, voters, voters, List.of(disagreeing.split(" ")));
    var names = voters.stream().map(NodeName::new).toList();
    var change = new VoterChange(names, names, Optional.of(VoterChange.dissentOf(List.of("c"))));
    var log = Optional.of(LogStatuses.changing(change));
    var from =
        new Findings.Viewpoint(
            "a", "", quorum, log, Map.of(), List.of(), List.of(), Optional.empty());

    var verdict = Findings.verdict(from, List.of(up("a")), RUNNING, Optional.empty());

    assertThat(verdict.line())
        .isEqualTo(
            "the voters stay [a, b, c]; a change waits for [c], whose --quorum differs from this node's; "
                + further
                + "1 node is up, 1,200 workers running");
  }

  @Test
  void a_sick_node_is_the_first_warning() {
    var from =
        new Findings.Viewpoint(
            "a",
            "healed",
            QuorumHealth.OFF,
            Optional.empty(),
            Map.of(),
            List.of(),
            List.of("b is sick"),
            Optional.empty());
    var none =
        new Findings.Workers(
            Map.of(), 0, 0, 0, 0, 0, StoredStates.NONE, false, DeadLetterCount.NONE);

    assertThat(Findings.verdict(from, List.of(up("a"), up("b")), none, Optional.empty()))
        .returns("warn", Verdict::level)
        .returns("b is sick", Verdict::headline);
  }

  private static Verdict verdict(
      String notReady, List<NodeStatus> nodes, Findings.Workers workers) {
    return Findings.verdict(from(notReady, QuorumHealth.OFF), nodes, workers, Optional.empty());
  }

  private static Findings.Viewpoint from(String notReady, QuorumHealth quorum) {
    return new Findings.Viewpoint(
        "a", notReady, quorum, Optional.empty(), Map.of(), List.of(), List.of(), Optional.empty());
  }

  private static String text(ArgumentsAccessor row, int column) {
    return String.valueOf(row.getString(column));
  }

  private static NodeStatus up(String name) {
    return new NodeStatus(name, State.UP, 0, 0, "");
  }
}
