package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.roster.testkit.compatibility.IntendedBreaks.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IntendedBreaksTest {

  private static final String CHANGELOG =
      """
      ## Unreleased
      - Pass `--store memory`
        to each node.
      ## Release 7: `f5428118`
      - Load the alert rules.
      """;

  private static final IntendedBreaks SEED =
      breaks("{ excuses = [\"flag roster * --seed\", \"snippet Cart#cart\"] }");

  @Test
  void each_intended_break_has_a_gain_and_a_step_in_the_changelog() throws IOException {
    String changelog = Files.readString(Build.current().root().resolve("CHANGELOG.md"));

    assertThat(IntendedBreaks.listed().faults(changelog)).isEmpty();
  }

  @Test
  void a_break_that_no_check_sees_needs_no_excuse() {
    var entry = breaks("{ what = a, gain = b, step = \"`--store memory` to each node\" }");

    assertThat(entry.faults(CHANGELOG)).isEmpty();
  }

  @Test
  void an_entry_needs_a_gain_and_a_step() {
    assertThat(breaks("{ what = a, gain = \" \" }").faults(CHANGELOG))
        .containsExactly("\"a\" has no gain", "\"a\" has no step");
  }

  @Test
  void a_step_of_an_earlier_release_does_not_count() {
    assertThat(breaks("{ what = a, gain = b, step = Load the alert rules }").faults(CHANGELOG))
        .containsExactly("the step of \"a\" is not in CHANGELOG.md above the releases");
  }

  @Test
  void an_excuse_belongs_to_a_check() {
    assertThat(breaks("{ what = a, gain = b, step = Pass, excuses = [\"*\"] }").faults(CHANGELOG))
        .containsExactly("no check reports a name like \"*\"");
  }

  @Test
  void an_excuse_covers_only_the_names_that_it_matches() {
    assertThatCode(() -> SEED.assertExactly(Check.NAMES, Map.of("flag roster sim --seed", "gone")))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> SEED.assertExactly(Check.NAMES, Map.of("flag roster node --seeds", "gone")))
        .hasMessageContaining("\"flag roster node --seeds\" is broken: gone");
  }

  @Test
  void an_excuse_for_something_that_works_fails_its_check() {
    assertThatThrownBy(() -> SEED.assertExactly(Check.SNIPPETS, Map.of()))
        .hasMessageContaining("\"snippet Cart#cart\" is excused, but not broken");
  }

  private static IntendedBreaks breaks(String entry) {
    return IntendedBreaks.of(ConfigFactory.parseString("breaks = [" + entry + "]"));
  }
}
