package io.roster.node.hazelcast.port;

import io.roster.net.options.Cookie;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** How the members of a test protect their connections. */
public enum Protection {
  SECRET_ONLY,
  CERTIFICATES;

  public MemberSecurity security() {
    return new MemberSecurity(
        Cookie.of("the secret of the tests"),
        this == CERTIFICATES ? Optional.of(Issued.NODE) : Optional.empty());
  }

  MemberSecurity withWrongSecret() {
    return new MemberSecurity(Cookie.of("another secret"), security().certificates());
  }

  /** The secret of the cluster with these certificates. */
  static MemberSecurity with(Certificates certificates) {
    return new MemberSecurity(SECRET_ONLY.security().secret(), Optional.of(certificates));
  }

  /** Issued once for all tests, because that takes a second. */
  static final class Issued {

    static final Certificates NODE = issue("cluster", Role.NODE);
    static final Certificates CLIENT = issue("cluster", Role.CLIENT);
    static final Certificates FOREIGN_NODE = issue("foreign", Role.NODE);

    private static final class Folder {
      static final Path PATH = create();

      private static Path create() {
        try {
          return Files.createTempDirectory("roster-certificates");
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }

    private static Certificates issue(String authority, Role role) {
      try {
        var target = Folder.PATH.resolve(authority + "-" + role);
        CertificateAuthority.in(Folder.PATH.resolve(authority)).issue("test", role, target);
        return Certificates.in(target);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private Issued() {}
  }
}
