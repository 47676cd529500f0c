package io.roster.node.admin.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.node.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryIT {

  private static final NodeName NODE = new NodeName("a");

  @TempDir private Path folder;
  private Instant now = Instant.now();

  @Test
  void a_certificate_with_fewer_than_30_days_left_fails_the_check_and_is_logged_daily()
      throws IOException {
    CertificateAuthority.in(folder.resolve("authority")).issue("a", Role.NODE, folder.resolve("a"));
    var certificates = Certificates.in(folder.resolve("a"));
    var end = certificates.certificate().getNotAfter().toInstant();
    var expiry = new CertificateExpiry(NODE, Optional.of(certificates), () -> now);
    var later = new ArrayList<Runnable>();

    try (var log = new LogLines(CertificateExpiry.class)) {
      expiry.watch(
          (delay, action) -> {
            assertThat(delay).isEqualTo(Duration.ofDays(1));
            later.add(action);
            return () -> true;
          });
      assertThat(expiry.check().ok()).isTrue();
      assertThat(log.all()).isEmpty();

      now = end.minus(Duration.ofDays(29));
      later.removeFirst().run();
      now = end.plus(Duration.ofDays(1));
      later.removeFirst().run();

      assertThat(expiry.check().ok()).isFalse();
      assertThat(log.all())
          .satisfiesExactly(
              line -> assertThat(line).contains("WARN a: ", "it expires in 29 days"),
              line -> assertThat(line).contains("it expired at " + end));
    }
  }

  @Test
  void a_node_without_a_certificate_passes() {
    assertThat(new CertificateExpiry(NODE, Optional.empty(), () -> now).check().ok()).isTrue();
  }
}
