package io.roster.node.cli.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminAddressTest {

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({
    "127.0.0.1:7201, http://127.0.0.1:7201",
    "192.0.2.1:7201, https://192.0.2.1:7201",
    "http://192.0.2.1:7201/, http://192.0.2.1:7201",
    "https://127.0.0.1:7201/, https://127.0.0.1:7201",
  })
  void https_is_for_other_machines_unless_a_scheme_is_given(String text, String address) {
    assertThat(AdminAddress.parse(text)).hasToString(address);
  }
}
