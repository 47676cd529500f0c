package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.7:7001", "db-1:7001", "[::1]:7001", "[fe80::1%eth0]:7001"})
  void parsing_and_printing_round_trip(String text) {
    assertThat(HostPort.parse(text)).hasToString(text);
  }

  @Test
  void any_host_may_be_in_brackets() {
    assertThat(HostPort.parse("[10.0.0.7]:7001")).isEqualTo(new HostPort("10.0.0.7", 7001));
  }

  @ParameterizedTest
  @CsvSource({
    "a:65536, a port from 1 to 65535",
    "::1:7001, an IPv6 address in brackets",
    "[::1], host:port",
    "a:x, host:port"
  })
  void an_error_says_what_is_wrong(String text, String expected) {
    assertThatThrownBy(() -> HostPort.parse(text))
        .hasMessageStartingWith("expected " + expected + ", got: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", ":1", "a:0", "a:65536", "::1:7001", "[]:1", "[ a]:1", "a b:1"})
  void anything_else_is_refused(String text) {
    assertThatThrownBy(() -> HostPort.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("expected");
  }
}
