package io.roster.net.tls;

import io.roster.net.internal.PrivateFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * A certificate authority for development. It issues the files that {@link Certificates} reads. It
 * runs {@code keytool} and blocks, because the JDK has no public API for signing certificates.
 *
 * <p>A library would be a dependency of every client. {@code netty-pkitesting} with Bouncy Castle
 * adds four jars and 10.8 MB to a client's 18 jars and 11.6 MB. In a new JVM, it creates an
 * authority and one certificate in 0.55 s of CPU time, and {@code keytool} does so in 0.85 s.
 */
public final class CertificateAuthority {

  private static final String STORE = "authority.p12";
  private static final String ALIAS = "authority";

  /** Not secret: file permissions protect the key store. */
  private static final String PASSWORD = "roster";

  /** The names that {@code keytool} accepts as DNS names, without IP addresses. */
  private static final String HOST_NAME = "[A-Za-z][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*";

  private static final int AUTHORITY_DAYS = 3650;
  private static final int CERTIFICATE_DAYS = 365;

  private final Path folder;

  private CertificateAuthority(Path folder) {
    this.folder = folder;
  }

  public enum Role {
    NODE("serverAuth,clientAuth"),
    CLIENT("clientAuth");

    private final String usage;

    Role(String usage) {
      this.usage = usage;
    }
  }

  /** Opens the authority in {@code folder}, and creates it if necessary. */
  public static CertificateAuthority in(Path folder) throws IOException {
    var authority = new CertificateAuthority(folder);
    if (!Files.exists(folder.resolve(STORE))) {
      privateFolder(folder);
      PrivateFiles.replace(
          folder.resolve(STORE),
          authority.storeWithKey(
              ALIAS,
              AUTHORITY_DAYS,
              "-dname",
              "CN=Roster development authority",
              "-ext",
              "bc:critical=ca:true"));
    }
    return authority;
  }

  /**
   * Writes a new certificate with the common name {@code name}, its key and the CA certificate to
   * {@code target}. Replaces existing files; running nodes reload them. If a node's name is a host
   * name, it is also the subject alternative name, because many HTTPS clients check only that.
   */
  public void issue(String name, Role role, Path target) throws IOException {
    issue(name, role, 0, target);
  }

  /** Backdates the certificate by {@code ageDays}. */
  void issue(String name, Role role, int ageDays, Path target) throws IOException {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw new IllegalArgumentException(
          "expected a name of 1 to 63 letters, digits, '.', '_' or '-', got: \"" + name + "\"");
    }
    var alias = "issued";
    var options =
        new ArrayList<>(
            List.of("-dname", "CN=" + name, "-signer", ALIAS, "-startdate", "-" + ageDays + "d"));
    Collections.addAll(options, "-ext", "eku=" + role.usage);
    if (role == Role.NODE && name.matches(HOST_NAME)) {
      Collections.addAll(options, "-ext", "san=dns:" + name);
    }
    byte[] withKey = storeWithKey(alias, CERTIFICATE_DAYS, options.toArray(String[]::new));
    try {
      var store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(withKey), PASSWORD.toCharArray());
      var key = store.getKey(alias, PASSWORD.toCharArray());
      privateFolder(target);
      PrivateFiles.replace(target.resolve(Certificates.KEY), pem("PRIVATE KEY", key.getEncoded()));
      PrivateFiles.replace(
          target.resolve(Certificates.CERTIFICATE), pem(store.getCertificate(alias)));
      PrivateFiles.replace(
          target.resolve(Certificates.AUTHORITY), pem(store.getCertificate(ALIAS)));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + folder.resolve(STORE), e);
    }
  }

  /**
   * Returns a copy of the key store with one more key. {@code keytool} writes in place, so a crash
   * or a full disk would destroy the original.
   */
  private byte[] storeWithKey(String alias, int days, String... more) throws IOException {
    var copy = folder.resolve(STORE + "-" + UUID.randomUUID());
    try {
      if (Files.exists(folder.resolve(STORE))) {
        Files.copy(folder.resolve(STORE), copy);
      }
      keytool(copy, alias, days, more);
      return Files.readAllBytes(copy);
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private static void keytool(Path store, String alias, int days, String... more)
      throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                // The password is public, so stretching it would only take time.
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-alias",
                alias,
                "-validity",
                String.valueOf(days),
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
    command.addAll(List.of(more));
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (process.waitFor() != 0) {
        throw new IOException("expected keytool to create a key, got: " + output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while keytool ran", e);
    }
  }

  private static byte[] pem(Certificate certificate) throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  private static byte[] pem(String label, byte[] der) {
    var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    String text = "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void privateFolder(Path folder) throws IOException {
    PrivateFiles.createFolders(folder);
    if (isPosix(folder)) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
  }

  private static boolean isPosix(Path file) {
    return Files.getFileAttributeView(
            file, java.nio.file.attribute.PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        != null;
  }
}
