package io.roster.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.node.admin.NodeView.Check;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.NameRow;
import io.roster.node.admin.NodeView.WorkerRow;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.Symptom;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogStatuses;
import io.roster.node.quorum.internal.QuorumHealth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | 3 | the quorum survives the loss of a voter
          5 | 4 | the quorum survives the loss of a voter
          3 | 2 | warning: the loss of one more voter ends the quorum
          5 | 3 | warning: the loss of one more voter ends the quorum
          2 | 2 | warning: the loss of any voter ends the quorum: use three or five
          4 | 4 | warning: 4 voters survive no more losses than 3, and an even split stops both sides
          """)
  void a_fragile_quorum_is_a_warning_and_no_failure(int voters, int reachable, String detail) {
    var all = List.of("a", "b", "c", "d", "e");
    var quorum =
        new QuorumHealth(true, true, all.subList(0, voters), all.subList(0, reachable), List.of());

    assertThat(Doctor.examineQuorum(quorum))
        .allMatch(Check::ok)
        .contains(new Check("spare voters", true, detail));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          VOTING  | ''               | false | true  | each present voter has a usable log
          JOINING | ''               | false | true  | each present voter has a usable log
          VOTING  | ''               | true  | true  | warning: no data directory on b
          VOTING  | its disk is slow | false | true  | warning: voter b: its disk is slow
          JOINING | its disk failed  | false | false | voter b: its disk failed
          """)
  void only_a_log_that_costs_a_vote_fails_a_check(
      LogStatus.Role role, String trouble, boolean lacksDirectory, boolean ok, String detail) {
    var seat = new LogStatus.Seat(new NodeName("b"), role, 0, trouble, lacksDirectory, false, 0);
    var status =
        LogStatuses.of(
            Optional.of(new NodeName("a")), List.of(seat), Map.of(), Optional.empty(), false);

    var checks = Doctor.examineLog(status);

    assertThat(checks)
        .map(Check::ok)
        .containsExactly(true, role == LogStatus.Role.VOTING, true, ok);
    assertThat(checks.getLast().detail()).startsWith(detail);
  }

  @ParameterizedTest
  @CsvSource({
    "JOINING, the state of b differs from that of the majority",
    "VOTING, they see no majority for any state"
  })
  void a_voter_whose_state_differs_fails_a_check(LogStatus.Role role, String detail) {
    var seat = new LogStatus.Seat(new NodeName("b"), role, 0, "", false, true, 0);
    var status =
        LogStatuses.of(
            Optional.of(new NodeName("a")), List.of(seat), Map.of(), Optional.empty(), false);

    assertThat(Doctor.examineLog(status))
        .filteredOn(it -> !it.ok())
        .last()
        .satisfies(it -> assertThat(it.name() + it.detail()).contains("voters agree", detail));
  }

  @Test
  void a_node_with_other_voters_fails_a_check() {
    var quorum = new QuorumHealth(true, true, List.of("a"), List.of("a"), List.of("b"));

    assertThat(Doctor.examineQuorum(quorum))
        .contains(new Check("same voters", false, "the option --quorum differs on b"));
    assertThat(Doctor.examineQuorum(QuorumHealth.OFF)).isEmpty();
  }

  private static final NameRow OF_A = new NameRow("x", "a", "<a#7.1>", 1);
  private static final NameRow OF_B = new NameRow("y", "b", "<b#9.1>", 1);

  @Test
  void a_healthy_node_passes_every_check() {
    assertThat(Doctor.examine(snapshot(List.of(OF_A, OF_B), List.of()))).allMatch(Check::ok);
  }

  @Test
  void a_name_of_an_earlier_incarnation_is_a_ghost() {
    var ghost = new NameRow("z", "a", "<a#6.1>", 1);

    var checks = Doctor.examine(snapshot(List.of(OF_A, ghost), List.of()));

    assertThat(failing(checks)).containsExactly("no ghosts");
    assertThat(checks.getFirst().detail()).contains("1 name whose", "z").doesNotContain("x,");
  }

  @Test
  void incarnations_are_not_compared_by_prefix() {
    var ghost = new NameRow("z", "a", "<a#70.1>", 1);

    assertThat(failing(Doctor.examine(snapshot(List.of(ghost), List.of()))))
        .containsExactly("no ghosts");
  }

  @Test
  void a_worker_that_runs_nowhere_is_an_orphan() {
    var orphan = new WorkerRow("w", "room", "a", "", "", "starting");

    assertThat(failing(Doctor.examine(snapshot(List.of(), List.of(orphan)))))
        .containsExactly("no orphans");
  }

  @Test
  void replicas_that_name_another_owner_or_lack_a_name_differ() {
    var one = Map.of("x", "<a#1.1>");
    var more = Map.of("x", "<a#1.1>", "y", "<b#9.1>");

    assertThat(Doctor.compare(Map.of("a", one, "b", one)).ok()).isTrue();
    assertThat(Doctor.compare(Map.of("a", one, "b", Map.of("x", "<b#9.2>"))).ok()).isFalse();
    assertThat(Doctor.compare(Map.of("a", more, "b", one)).detail())
        .contains("1 name that differs", "y");
  }

  private static List<String> failing(List<Check> checks) {
    return checks.stream().filter(check -> !check.ok()).map(Check::name).toList();
  }

  @Test
  void compatible_protocol_versions_pass_and_are_listed() {
    var check =
        protocols(
            member("a", 7, "alive", 1, 1),
            member("b", 9, "alive", 1, 2),
            member("c", 9, "alive", 1, 2));

    assertThat(check.ok()).isTrue();
    assertThat(check.detail()).endsWith("; 1 speak 1, 2 speak 1 to 2");
    assertThat(protocols(member("a", 7, "alive"), member("b", 9, "alive")).detail())
        .endsWith("; all speak 1");
  }

  @Test
  void members_that_share_no_protocol_version_are_named() {
    var check =
        protocols(
            member("a", 7, "alive", 1, 2),
            member("b", 9, "alive", 2, 4),
            member("c", 9, "suspect", 3, 4));

    assertThat(check.ok()).isFalse();
    assertThat(check.detail())
        .startsWith("1 pair of protocol versions that have none in common: ")
        .contains(": 1 to 2 of a and 3 to 4 of c;");
  }

  @Test
  void the_protocol_of_a_dead_member_is_ignored() {
    assertThat(protocols(member("a", 7, "alive", 1, 1), member("b", 9, "dead", 3, 4)).ok())
        .isTrue();
  }

  @Test
  void a_dead_member_fails_a_check_unless_it_is_accepted_as_gone() {
    var members = List.of(member("a", 7, "alive"), member("b", 9, "dead"), member("c", 5, "dead"));

    assertThat(Doctor.examineMembers(members, List.of("c")))
        .matches(check -> !check.ok())
        .extracting(Check::detail)
        .asString()
        .contains("1 node that has crashed or is cut off: b;", "accepted as gone: c");
    assertThat(Doctor.examineMembers(members, List.of("b", "c")).ok()).isTrue();
  }

  @Test
  void a_member_that_has_left_or_is_suspect_fails_no_check() {
    var members = List.of(member("b", 9, "left"), member("c", 5, "suspect"));

    var check = Doctor.examineMembers(members, List.of());

    assertThat(check.ok()).isTrue();
    assertThat(check.detail()).endsWith("not responding: c");
  }

  @Test
  void a_sick_node_is_a_warning_even_while_it_seems_dead() {
    var b = new NodeName("b");
    var diagnosis = new Diagnosis(Map.of(b, Set.of(Symptom.FLAPPING)), Set.of(b));

    assertThat(Doctor.examineNodes(List.of(member("b", 9, "dead")), List.of(), diagnosis))
        .allMatch(Check::ok)
        .extracting(Check::detail)
        .contains("warning: b is sick and set aside: flapping");

    var crashed = new Diagnosis(diagnosis.sick(), Set.of(b), Set.of(b), Set.of(b), Set.of());
    assertThat(Doctor.examineNodes(List.of(member("b", 9, "dead")), List.of(), crashed))
        .anyMatch(it -> !it.ok());
  }

  private static Check protocols(MemberRow... members) {
    return Doctor.examine(snapshot(List.of(members), List.of(), List.of())).stream()
        .filter(check -> check.name().equals("protocols meet"))
        .findFirst()
        .orElseThrow();
  }

  private static Doctor.Snapshot snapshot(List<NameRow> names, List<WorkerRow> workers) {
    var members =
        List.of(member("a", 7, "alive"), member("b", 9, "suspect"), member("c", 5, "dead"));
    return snapshot(members, names, workers);
  }

  private static Doctor.Snapshot snapshot(
      List<MemberRow> members, List<NameRow> names, List<WorkerRow> workers) {
    return new Doctor.Snapshot(
        new NodeView.Members("a", 7, members, true, 0, 0, 0),
        names,
        workers,
        new Check("certificate", true, "the node has no certificate"),
        NodeView.Readiness.of(List.of(new Check("joined", true, "2 members are up"))));
  }

  private static MemberRow member(String name, long incarnation, String state) {
    return member(name, incarnation, state, 1, 1);
  }

  private static MemberRow member(String name, long incarnation, String state, int old, int young) {
    return new MemberRow(
        name,
        incarnation,
        state,
        0,
        -1,
        "",
        "",
        true,
        "",
        true,
        true,
        false,
        1,
        List.of(),
        old,
        young,
        "",
        "",
        "");
  }
}
