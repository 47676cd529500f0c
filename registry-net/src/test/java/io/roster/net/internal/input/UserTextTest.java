package io.roster.net.internal.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserTextTest {

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void reads_unicode_with_and_without_a_byte_order_mark(String encoding) {
    var charset = Charset.forName(encoding);
    for (String text : new String[] {"zoë\r\n漢字\n", "a", ""}) {
      assertThat(UserText.decode(text.getBytes(charset), "input")).isEqualTo(text);
      assertThat(UserText.decode(("\uFEFF" + text).getBytes(charset), "input")).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void names_the_line_that_has_another_encoding(String end) {
    byte[] bytes = String.join(end, "one", "", "ëlse", "four").getBytes(ISO_8859_1);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserText.decode(bytes, "input"))
        .withMessageContainingAll("UTF-8", "in input", "Latin-1", "in line 3")
        .withMessageNotContaining("lse");
    assertThat(UserText.decodeLeniently(bytes)).contains("\uFFFDlse");
  }

  @Test
  void refuses_a_folder_and_a_file_over_the_limit(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("four"), "1234");

    assertThat(UserText.read(file, 4)).isEqualTo("1234");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserText.read(file, 3))
        .withMessage("expected at most 3 bytes in %s, got: more", file);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserText.read(folder, 4))
        .withMessage("expected a file, got: the folder %s", folder);
  }
}
