package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In this module because it needs a logging backend. */
class UnreadableCertificatesIT {

  @TempDir private Path folder;

  @Test
  void new_certificates_that_the_node_may_not_read_are_logged_once_and_used_when_it_may()
      throws IOException {
    var authority = CertificateAuthority.in(folder.resolve("authority"));
    authority.issue("a", Role.NODE, folder.resolve("a"));
    var certificates = Certificates.in(folder.resolve("a"));
    var previous = certificates.context();
    try (var log = new LogLines(Certificates.class)) {
      // Root can read every file, so a directory simulates an unreadable one.
      var key = folder.resolve("a/tls.key");
      var content = Files.readString(key);
      Files.delete(key);
      Files.createDirectory(key);
      for (int i = 0; i < 3; i++) {
        assertThat(certificates.context()).isSameAs(previous);
      }
      assertThat(log.all())
          .singleElement()
          .asString()
          .startsWith("WARN certificates: still using the previous ones: cannot read");

      long size = Files.size(key);
      var modified = Files.getLastModifiedTime(key);
      Files.delete(key);
      Files.writeString(key, content + "\n".repeat((int) Math.max(0, size - content.length())));
      Files.setLastModifiedTime(key, modified);

      assertThat(certificates.context()).isNotSameAs(previous);
    }
  }
}
