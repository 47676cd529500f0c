package io.roster.node.cli.internal.operate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import io.roster.node.admin.Json;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.Members;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.log.internal.LogHealth;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembersCommandTest {

  private static MemberRow member(String name, String state, long version, long micros) {
    return member(name, state, version, micros, false);
  }

  private static MemberRow member(
      String name, String state, long version, long micros, boolean leaving) {
    boolean up = !List.of("dead", "left").contains(state);
    return member(name, state, version, micros, leaving, up);
  }

  private static MemberRow member(
      String name, String state, long version, long micros, boolean leaving, boolean inArbiter) {
    boolean up = !List.of("dead", "left").contains(state);
    return new MemberRow(
        name,
        7,
        state,
        version,
        micros,
        "10.0.0.1:7001",
        "",
        up,
        "10.0.0.1:7301",
        inArbiter,
        inArbiter,
        leaving,
        1,
        List.of(),
        1,
        1,
        "",
        "",
        "");
  }

  @Test
  void a_row_has_state_version_round_trip_and_what_hazelcast_sees() {
    var members =
        new Members(
            "a",
            7,
            List.of(
                member("a", "alive", 2, -1),
                member("b", "suspect", 5, 1_234),
                member("c", "dead", 1, -1)),
            false,
            4_200,
            1,
            3);

    assertThat(text(members).lines().toList())
        .satisfiesExactly(
            line -> assertThat(line).contains("name", "state", "version", "round trip"),
            line -> assertThat(line).containsPattern("a \\*.*alive +2 +- +up +member"),
            line -> assertThat(line).containsPattern("b .*suspect +5 +1\\.2 ms +up +member +1 "),
            line -> assertThat(line).containsPattern("c .*dead +1 +- +- +- +1 "),
            line ->
                assertThat(line)
                    .isEqualTo(
                        "2 of 3 up; a is degraded (local health 3); "
                            + "gossip and Hazelcast have disagreed for 4.2 s"));
  }

  @Test
  void a_leaving_member_is_marked_until_it_has_left() {
    var members =
        new Members(
            "a",
            7,
            List.of(member("b", "alive", 5, 1_234, true), member("c", "left", 8, -1, true)),
            true,
            0,
            0,
            0);

    assertThat(text(members)).contains("alive, leaving").doesNotContain("left,");
  }

  @Test
  void a_member_is_starting_until_its_hazelcast_joins() {
    var members =
        new Members("a", 7, List.of(member("b", "alive", 5, 1_234, false, false)), true, 0, 0, 0);

    assertThat(text(members)).containsPattern("1\\.2 ms +up +starting");
  }

  @Test
  void a_member_that_needs_no_hazelcast_is_not_starting() {
    var row =
        new MemberRow(
            "b", 7, "alive", 5, 1_234, "", "", true, "", false, false, false, 1, List.of(), 1, 1,
            "", "", "");

    assertThat(text(new Members("a", 7, List.of(row), true, 0, 0, 0)))
        .containsPattern("1\\.2 ms +up +- ")
        .contains("no node runs Hazelcast");
  }

  @Test
  void a_dead_member_has_no_round_trip() {
    var members = new Members("a", 7, List.of(member("b", "dead", 5, 1_234)), true, 0, 0, 0);

    assertThat(text(members)).doesNotContain("1.2 ms");
  }

  @Test
  void the_summary_shows_health_and_agreement() {
    var members = new Members("a", 7, List.of(member("a", "alive", 0, -1)), true, 0, 0, 0);

    assertThat(text(members))
        .endsWith("1 of 1 up; a is healthy; gossip and Hazelcast agree" + System.lineSeparator());
  }

  @Test
  void a_hazelcast_member_that_belongs_to_no_node_is_named() {
    var members =
        new Members(
            "a",
            7,
            List.of(MemberRow.foreign("192.0.2.9:5701"), member("a", "alive", 2, -1)),
            false,
            0,
            0,
            0);

    assertThat(text(members).lines().toList())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("name"),
            line -> assertThat(line).matches("192.0.2.9:5701 +- +NO NODE +- +- +- +member.*"),
            line -> assertThat(line).containsPattern("a \\* +7 +alive"),
            line ->
                assertThat(line)
                    .isEqualTo(
                        "1 of 2 up; a is healthy; "
                            + "Hazelcast has members that belong to no node: 192.0.2.9:5701"));
  }

  @Test
  void a_node_that_gossip_does_not_know_is_an_intruder_after_ten_seconds() {
    var unknown = MemberRow.unknown("x", 5, false, SourceCommit.UNKNOWN);

    assertThat(disagreeingFor(9_900, unknown).isIntruder(unknown)).isFalse();
    assertThat(disagreeingFor(10_000, unknown).isIntruder(unknown)).isTrue();
    assertThat(disagreeingFor(10_000, unknown).isIntruder(member("a", "alive", 2, -1))).isFalse();
  }

  private static Members disagreeingFor(long millis, MemberRow member) {
    return new Members("a", 7, List.of(member), false, millis, 0, 0);
  }

  @Test
  void a_member_known_only_to_hazelcast_is_listed_but_not_up() {
    var members =
        new Members(
            "a",
            7,
            List.of(
                member("a", "alive", 2, -1),
                MemberRow.unknown("a", 5, false, SourceCommit.UNKNOWN)),
            false,
            4_200,
            0,
            0);

    assertThat(text(members).lines().toList())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("name"),
            line -> assertThat(line).containsPattern("a \\* +7 +alive"),
            line -> assertThat(line).matches("a +5 +unknown to gossip +- +- +- +member +- +- +-"),
            line -> assertThat(line).startsWith("1 of 2 up;"));
  }

  @Test
  void a_row_ends_with_the_commit_and_its_date_if_the_node_knows_them() {
    var alive = member("a", "alive", 2, -1);
    var members = new Members("a", 7, List.of(alive, alive), true, 0, 0, 0);
    JsonArray rows = rows(members);
    rows.get(0).getAsJsonObject().addProperty("commit", "0123abcd");
    rows.get(0).getAsJsonObject().addProperty("commitDate", "2026-03-04");

    assertThat(MembersCommand.text(members, rows).lines().limit(3))
        .map(line -> line.replaceAll(".*  ", ""))
        .containsExactly("commit", "0123abcd 2026-03-04", "-");
  }

  @Test
  void the_column_of_app_versions_appears_once_a_node_has_one() {
    var alive = member("a", "alive", 2, -1);
    JsonArray rows = rows(new Members("a", 7, List.of(alive, alive, alive), true, 0, 0, 0));
    rows.get(0).getAsJsonObject().addProperty("appVersion", "1.4.0");
    rows.get(2).getAsJsonObject().remove("appVersion"); // as from a node of release 7
    List<MemberRow> read =
        rows.asList().stream().map(it -> Json.read(it, MemberRow.class)).toList();

    assertThat(text(new Members("a", 7, read, true, 0, 0, 0)).lines().limit(4))
        .map(line -> line.replaceAll(".*  ", ""))
        .containsExactly("app version", "1.4.0", "-", "-");
    assertThat(text(new Members("a", 7, read.subList(1, 3), true, 0, 0, 0)))
        .doesNotContain("app version");
  }

  @Test
  void an_absent_voter_is_shown_without_a_lag() {
    var voters =
        List.of(
            new LogHealth.Row("a", "absent", 333L, "", false, false),
            new LogHealth.Row("b", "voting", 2L, "", false, false));
    var log = new LogHealth("c", List.of(), voters, List.of(), List.of(), "", false);

    assertThat(MembersCommand.voters(log).lines())
        .containsExactly("voters: a absent, b voting (lag 2)");
  }

  private static String text(Members members) {
    return MembersCommand.text(members, rows(members));
  }

  private static JsonArray rows(Members members) {
    return AdminGson.COMPACT.toJsonTree(members.members()).getAsJsonArray();
  }
}
