package io.roster.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestGuardTest {

  @ParameterizedTest(name = "certificates {0}, encrypted {1}, from {2}: refused {3}")
  @CsvSource({
    "true, false, 192.0.2.1, true",
    "true, false, [2001:db8::1], true",
    "true, true, 192.0.2.1, false",
    "true, false, 127.0.0.1, false",
    "true, false, [::1], false",
    "false, false, 192.0.2.1, false",
  })
  void with_certificates_only_this_machine_may_use_plain_http(
      boolean certificates, boolean encrypted, String from, boolean refused) {
    assertThat(new RequestGuard(List.of("t"), "", certificates).needsTls(encrypted, from))
        .isEqualTo(refused);
  }
}
