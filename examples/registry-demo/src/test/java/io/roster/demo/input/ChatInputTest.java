package io.roster.demo.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChatInputTest {

  private final List<String> notes = new ArrayList<>();

  @TempDir private Path folder;

  @Test
  void posts_are_grouped_by_room_and_keep_their_order() throws Exception {
    var input = parse("b\tann\tone\na\tbob\ttwo\nb\tcat\tthree\n");

    assertThat(input.rooms().keySet()).containsExactly("b", "a");
    assertThat(input.rooms().get("b"))
        .containsExactly(new ChatPost("b", "ann", "one"), new ChatPost("b", "cat", "three"));
    assertThat(input.posts()).isEqualTo(3);
  }

  @Test
  void a_text_may_be_empty_and_the_last_line_may_lack_its_end() throws Exception {
    var input = parse("a\tann\t\na\tbob\tbye");

    assertThat(input.rooms().get("a"))
        .containsExactly(new ChatPost("a", "ann", ""), new ChatPost("a", "bob", "bye"));
  }

  @ParameterizedTest(name = "\"{0}\"")
  @CsvSource(
      delimiter = '|',
      value = {
        "hello| expected room<TAB>user<TAB>text, got 1 field: \"hello\"",
        "a>b| expected room<TAB>user<TAB>text, got 2 fields: \"a\\tb\"",
        "a>b>c>d| expected room<TAB>user<TAB>text, got 4 fields: \"a\\tb\\tc\\td\"",
        ">b>c| expected a room and a user, got: \"\\tb\\tc\"",
        "a>>c| expected a room and a user, got: \"a\\t\\tc\"",
      })
  void the_error_describes_a_malformed_line(String line, String says) {
    var text = "fine\tann\thi\n" + line.replace('>', '\t') + "\n";

    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("test line 2: " + says.strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFFcafé>ann>hi\ncafé>bob>bye\n",
        "café>ann>hi\n\uFEFFcafé>bob>bye\n",
        "café>ann>hi\r\ncafé>bob>bye\r\n",
        "café>ann>hi\rcafé>bob>bye\r",
        "\n \ncafé>ann>hi\n>>\ncafé>bob>bye\n\n",
        "café>ann>hi>\ncafé>bob>bye> >",
        " café >ann > hi \ncafé\u00A0>bob>bye\n",
        "cafe\u0301>ann>hi\ncafé>bob>bye\n",
        "room>user>text\ncafé>ann>hi\ncafé>bob>bye\n",
        "\uFEFF Channel>AUTHOR>Message>\ncafé>ann>hi\ncafé>bob>bye\n",
        "# room>user_id>User Name>message-text\ncafé>1>ann>hi\ncafé>2>bob>bye\n",
        "room>user>text\n---->---->----\ncafé>ann>hi\ncafé>bob>bye\n",
        "text>time>user>room\nhi>9:00>ann>café\nbye>>bob>café\n",
        ">room>user>text\n0>café>ann>hi\n1>café>bob>bye\n",
        "café>ann>hi\nroom>user>text\ncafé>bob>bye\n",
      })
  void an_ordinary_form_gives_the_clean_posts(String text) throws IOException {
    assertThat(parse(text.replace('>', '\t'))).isEqualTo(parse("café\tann\thi\ncafé\tbob\tbye"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void other_encodings_of_unicode_are_read(Charset charset) throws IOException {
    var file = Files.writeString(folder.resolve("chat.txt"), "\uFEFFcafé\tzoë\t€\r\n", charset);

    assertThat(ChatInput.read(file, Optional.empty(), notes::add).rooms().get("café"))
        .containsExactly(new ChatPost("café", "zoë", "€"));
  }

  @ParameterizedTest
  @ValueSource(chars = {',', ';', '|', '\t'})
  void csv_is_read_with_the_option_and_refused_without_it(char separator) throws IOException {
    String text = "\"room\">\"user\">\"text\"\r\n\"a\">ann>\"x>y\"\r\n".replace('>', separator);
    var file = Files.writeString(folder.resolve("chat.txt"), text);

    assertThat(ChatInput.read(file, Optional.of(separator), notes::add).rooms().get("a"))
        .containsExactly(new ChatPost("a", "ann", "x" + separator + "y"));
    assertThatThrownBy(() -> parse(text)).hasMessageContainingAll("line 1", "--separator");
  }

  @Test
  void concatenated_csv_files_with_byte_order_marks_give_only_their_posts() throws IOException {
    String one = "\uFEFF\"room\",\"user\",\"text\"\r\n\"a\",\"ann\",\"hi\"\r\n";
    var file = Files.writeString(folder.resolve("chat.csv"), one + one);

    assertThat(ChatInput.read(file, Optional.empty(), notes::add).rooms()).containsOnlyKeys("a");
  }

  @Test
  void a_skipped_row_and_a_text_in_quotes_get_a_note() throws IOException {
    assertThat(texts(parse("\nroom\tuser\ttext\na\tann\t\"hi\"\n"))).containsExactly("\"hi\"");
    assertThat(notes)
        .satisfiesExactly(
            it -> assertThat(it).endsWith("line 2: skipped a header: \"room\\tuser\\ttext\""),
            it -> assertThat(it).contains("line 3: kept the quotes", "--separator tab"));
  }

  @Test
  void a_quoted_field_of_csv_can_contain_quotes_separators_and_line_ends() throws IOException {
    assertThat(texts(csv("a,ann,\"say \"\"hi\"\"\"\na, ann, \"x, y\r\n\r\nz, u, v\"\n")))
        .containsExactly("say \"hi\"", "x, y\n\nz, u, v");
    assertThat(texts(csv("a,ann,\"" + "x\"\"".repeat(20_000) + "\"")))
        .containsExactly("x\"".repeat(20_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,ann,\"unclosed\na,bob,hi", "a,ann,\"Hi\" she said", "a;ann;hi"})
  void malformed_csv_is_refused(String line) {
    assertThatThrownBy(() -> csv("a,ann,hi\n" + line))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("test.CSV line 2: expected", "--separator");
  }

  @Test
  void typed_quotes_and_separators_stay_in_the_text() throws IOException {
    var typed = List.of("\"Hi,\" she said", "\"unclosed", "a, b; c | d", "a nail of 2\"", "\"");

    assertThat(texts(parse("a\tann\t" + String.join("\na\tann\t", typed)))).isEqualTo(typed);
  }

  @Test
  void an_error_counts_blank_lines_and_those_in_quotes() {
    assertThatThrownBy(() -> csv("room,user,text\n\na,ann,\"one\ntwo\"\na,ann,x,y\n"))
        .hasMessageContaining("line 5: expected room,user,text, got 4 fields: \"a,ann,x,y\"");
  }

  @Test
  void a_header_without_posts_is_refused() {
    assertThatThrownBy(() -> parse("room\tuser\ttext\n\n")).hasMessageEndingWith("only a header");
  }

  @Test
  void a_workbook_is_refused() throws IOException {
    var file = Files.write(folder.resolve("chat.xlsx"), new byte[] {'P', 'K', 3, 4, -1});

    assertThatThrownBy(() -> ChatInput.read(file, Optional.empty(), notes::add))
        .hasMessageContaining("binary data");
  }

  @Test
  void a_room_must_be_a_process_name() {
    assertThatThrownBy(() -> parse("a\u0007\tann\thi\n"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("test line 1: expected the room to be a process name: ");
  }

  @Test
  void a_line_over_the_limit_is_refused() {
    var line = "a\tann\t" + "x".repeat(ChatInput.LINE_MAX);

    assertThatThrownBy(() -> parse(line))
        .hasMessageEndingWith("test line 1: expected at most 65536 characters, got: 65542");
  }

  @Test
  void an_empty_input_is_refused() {
    assertThatThrownBy(() -> parse(""))
        .hasMessageEndingWith("test: expected lines of room<TAB>user<TAB>text, got: no line");
  }

  @Test
  void latin_1_is_refused() throws IOException {
    var file =
        Files.writeString(folder.resolve("a.tsv"), "a\tzoë\thi\n", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> ChatInput.read(file, Optional.empty(), notes::add))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("UTF-8", "Latin-1", "a.tsv");
  }

  @Test
  void a_missing_file_is_named() {
    var file = folder.resolve("none.tsv");

    assertThatThrownBy(() -> ChatInput.read(file, Optional.empty(), notes::add))
        .hasMessage(
            "input "
                + file
                + ": expected a file with lines of room<TAB>user<TAB>text, got: no such file");
  }

  @Test
  void a_folder_is_refused() {
    assertThatThrownBy(() -> ChatInput.read(folder, Optional.empty(), notes::add))
        .hasMessage("input " + folder + ": expected a file, got: a folder");
  }

  @Test
  void a_file_is_read() throws Exception {
    var file = Files.writeString(folder.resolve("some.tsv"), "a\tann\thi\n");

    assertThat(ChatInput.read(file, Optional.empty(), notes::add).posts()).isOne();
  }

  @Test
  void the_sample_has_a_few_hundred_posts_in_many_rooms() {
    var sample = ChatInput.sample();

    assertThat(sample.posts()).isBetween(200, 500);
    assertThat(sample.rooms()).hasSizeBetween(12, 20);
  }

  private static List<String> texts(ChatInput input) {
    return input.rooms().firstEntry().getValue().stream().map(ChatPost::text).toList();
  }

  private ChatInput parse(String text) throws IOException {
    return ChatInput.read(
        Files.writeString(folder.resolve("test"), text), Optional.empty(), notes::add);
  }

  private ChatInput csv(String text) throws IOException {
    return ChatInput.read(
        Files.writeString(folder.resolve("test.CSV"), text), Optional.empty(), notes::add);
  }
}
