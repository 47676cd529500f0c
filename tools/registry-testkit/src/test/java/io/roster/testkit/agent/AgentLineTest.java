package io.roster.testkit.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class AgentLineTest {

  @Test
  void a_line_survives_a_round_trip() {
    var line = AgentLine.of("granted", 7, "<n1#3.4>");

    assertThat(AgentLine.parse(line.toString())).contains(line);
    assertThat(AgentLine.parse(AgentLine.of("hello").toString())).contains(AgentLine.of("hello"));
  }

  @Test
  void lines_without_the_prefix_are_ignored() {
    assertThat(AgentLine.parse("{\"event\":\"ready\"}")).isEmpty();
    assertThat(AgentLine.parse("")).isEmpty();
  }

  @Test
  void a_word_must_not_contain_a_tab() {
    assertThatThrownBy(() -> AgentLine.of("claim", 1, "a\tb"))
        .hasMessage("expected words without tabs or line breaks, got: a\tb");
  }

  @Test
  void missing_and_malformed_words_are_reported() {
    assertThatThrownBy(() -> AgentLine.of("claim", "x").number(0))
        .hasMessage("expected a number after claim, got: x");
    assertThatThrownBy(() -> AgentLine.of("claim", 1).word(1))
        .hasMessage("expected at least 2 words after claim, got: [1]");
  }
}
