package io.roster.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command rejects bad input before it starts any node. */
class DemoCommandTest {

  private final StringWriter err = new StringWriter();

  @TempDir Path folder;

  @Test
  void a_missing_input_is_named() {
    assertThat(demo("--input", folder.resolve("none.tsv").toString())).isEqualTo(2);
    assertThat(err.toString())
        .contains("none.tsv: expected a file with lines of room<TAB>user<TAB>text");
  }

  @Test
  void a_malformed_line_is_named() throws Exception {
    var file = Files.writeString(folder.resolve("bad.tsv"), "a\tann\thi\nhello\n");

    assertThat(demo("--input", file.toString())).isEqualTo(2);
    assertThat(err.toString())
        .contains("bad.tsv line 2: expected room<TAB>user<TAB>text, got 1 field: \"hello\"");
  }

  @Test
  void the_separator_is_one_character() throws Exception {
    String file = Files.writeString(folder.resolve("bad.csv"), "a;ann;hi\nhello\n").toString();

    assertThat(demo("--input", file, "--separator", ";")).isEqualTo(2);
    assertThat(demo("--input", file, "--separator", "tab")).isEqualTo(2);
    assertThat(demo("--input", file, "--separator", "comma")).isEqualTo(2);
    assertThat(err.toString())
        .contains("line 2: expected room;user;text", "line 1: expected room<TAB>", "got: comma");
  }

  @Test
  void a_heap_that_is_too_small_is_refused() {
    assertThat(demo("--heap", "1")).isEqualTo(2);
    assertThat(err.toString()).contains("expected --heap of at least 64, got: 1");
  }

  @Test
  void an_unknown_option_is_named() {
    assertThat(demo("--frobnicate")).isEqualTo(2);
    assertThat(err.toString()).contains("got: --frobnicate");
  }

  private int demo(String... arguments) {
    var line = new String[arguments.length + 1];
    line[0] = "demo";
    System.arraycopy(arguments, 0, line, 1, arguments.length);
    return Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err), line);
  }
}
