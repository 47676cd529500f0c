package io.roster.net.internal.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserValuesTest {

  @ParameterizedTest
  @CsvSource({"TRUE,FALSE", "True,False", "yes,no", "ON,OFF", "1,0", "\"true\",\"false\""})
  void a_boolean_has_many_spellings(String yes, String no) {
    assertThat(UserValues.isTrue(yes)).isTrue();
    assertThat(UserValues.isTrue(no)).isFalse();
  }

  @Test
  void another_word_is_no_boolean() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserValues.isTrue("ture"))
        .withMessage("expected true or false, got: \"ture\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[::1]:1,b:2",
        "[::1]:1, b:2,",
        "[::1]:1 b:2",
        "[::1]:1;b:2",
        "[::1]:1\r\nb:2\r\n",
        "'[::1]:1, b:2'",
        "[\"[::1]:1\", \"b:2\"]",
        "[ [::1]:1, b:2 ]",
        "\uFEFF[::1]:1,\u00A0b:2"
      })
  void a_list_has_many_spellings(String list) {
    assertThat(UserValues.words(list)).containsExactly("[::1]:1", "b:2");
  }

  @Test
  void a_path_can_begin_in_the_home_directory() {
    String expected = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

    assertThat(UserValues.path("~/roster")).isEqualTo(Path.of(expected, "roster"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"~bob/roster", "$HOME/roster", "%APPDATA%/roster"})
  void a_path_that_only_a_shell_expands_is_refused(String path) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserValues.path(path))
        .withMessageContaining("only a shell expands");
  }

  @Test
  void an_existing_folder_keeps_its_exact_name(@TempDir Path folder) throws IOException {
    String name = folder.resolve("data") + " ";
    assertThat(UserValues.path(name)).isEqualTo(folder.resolve("data"));

    Path existing = Files.createDirectory(Path.of(name));

    assertThat(UserValues.path(name)).isEqualTo(existing);
  }
}
