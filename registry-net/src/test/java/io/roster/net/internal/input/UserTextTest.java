package io.roster.net.internal.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserTextTest {

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void reads_unicode_with_a_byte_order_mark(Charset charset) {
    for (String text : new String[] {"zoë\r\n漢字\n", "a", ""}) {
      assertThat(UserText.decode(text.getBytes(UTF_8), "input")).isEqualTo(text);
      assertThat(UserText.decode(("\uFEFF" + text).getBytes(charset), "input")).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "7a6feb, Latin-1",
    "7a6fc3, Latin-1",
    "fffe7a006f, binary data",
    "fffe00d87a00, binary data",
    "7a006f00, unmarked UTF-16",
    "fffe00007a000000, UTF-32"
  })
  void refuses_other_bytes_with_the_source_and_the_cause(String hex, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UserText.decode(HexFormat.of().parseHex(hex), "input"))
        .withMessageContainingAll("expected UTF-8", "in input", cause);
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
