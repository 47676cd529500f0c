package io.roster.bench.load;

import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The certificates that Roster and its peers share: one for all servers, one for all clients. */
public record BenchTls(Path folder) {

  /** The name in the servers' certificate. */
  public static final String HOST = "localhost";

  private static final String PROPERTY = "bench.certificates";

  public static BenchTls create(Path folder) throws IOException {
    var tls = new BenchTls(folder);
    var authority = CertificateAuthority.in(folder);
    authority.issue(HOST, Role.NODE, tls.server());
    authority.issue("client", Role.CLIENT, tls.client());
    Files.writeString(
        tls.keyAndCertificate(),
        Files.readString(tls.server().resolve(Certificates.KEY))
            + Files.readString(tls.server().resolve(Certificates.CERTIFICATE)));
    return tls;
  }

  /** Present if this JVM was started with {@link #jvmOption}. */
  public static Optional<BenchTls> ofThisJvm() {
    return Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of).map(BenchTls::new);
  }

  public String jvmOption() {
    return "-D" + PROPERTY + "=" + folder;
  }

  public Path server() {
    return folder.resolve("server");
  }

  public Path client() {
    return folder.resolve("client");
  }

  public Path authority() {
    return server().resolve(Certificates.AUTHORITY);
  }

  /** Those of the servers in one file, as ZooKeeper reads them. */
  public Path keyAndCertificate() {
    return folder.resolve("server.pem");
  }
}
