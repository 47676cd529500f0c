package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SuiteTest {

  private static final Suite SUITE =
      new Suite(
          "suite",
          List.of(
              new Group("messages", List.of(work("call 1→1"), work("cast 1→1"))),
              new Group("names", List.of(work("lookup"), work("call by name")))));

  @Test
  void an_empty_filter_selects_everything() {
    assertThat(titles(SUITE.only(List.of())))
        .containsExactly("call 1→1", "cast 1→1", "lookup", "call by name");
  }

  @Test
  void a_word_matches_part_of_a_title_ignoring_case() {
    assertThat(titles(SUITE.only(List.of("CALL")))).containsExactly("call 1→1", "call by name");
  }

  @Test
  void a_group_is_chosen_by_its_title() {
    assertThat(titles(SUITE.only(List.of("names")))).containsExactly("lookup", "call by name");
  }

  @Test
  void several_words_add_up() {
    assertThat(titles(SUITE.only(List.of("lookup", "cast")))).containsExactly("cast 1→1", "lookup");
  }

  @Test
  void commas_separate_groups_and_do_not_split_titles() {
    var suite =
        new Suite(
            "suite",
            List.of(
                new Group("one", List.of(work("1,000 callers"))),
                new Group("two", List.of(work("1 caller"))),
                new Group("three", List.of(work("10,000 timers")))));

    assertThat(titles(suite.only(List.of("two,three"))))
        .containsExactly("1 caller", "10,000 timers");
    assertThat(titles(suite.only(List.of("1,000")))).containsExactly("1,000 callers");
  }

  @Test
  void every_word_must_match_a_title() {
    assertThatThrownBy(() -> SUITE.only(List.of("lookup", "memory")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "expected a part of the title of a group (messages, names) or workload, got: memory");
  }

  @Test
  void a_word_after_a_group_selects_only_there() {
    assertThat(titles(SUITE.only(List.of("names/call")))).containsExactly("call by name");
  }

  @Test
  void peers_are_selected_by_a_part_of_their_title() {
    Peer wanted = Peer.of("ZooKeeper", (_, _) -> Map.of());
    var work = work("call").versus(wanted, "call").versus(StubPeer.FAILING, "call");
    var suite = new Suite("suite", List.of(Group.of("calls", work)));

    assertThat(suite.versus(List.of("zoo")).groups().getFirst().keysByPeer())
        .containsOnlyKeys(wanted);
    assertThatThrownBy(() -> suite.versus(List.of("etcd")))
        .hasMessage("expected a part of the title of a peer (ZooKeeper; peer), got: etcd");
  }

  private static Workload work(String title) {
    return Workload.rate(title, _ -> Rounds.of(1));
  }

  private static List<String> titles(Suite suite) {
    return suite.groups().stream()
        .flatMap(group -> group.workloads().stream())
        .map(Workload::title)
        .toList();
  }
}
