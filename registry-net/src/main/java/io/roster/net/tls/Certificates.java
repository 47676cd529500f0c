package io.roster.net.tls;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.DiskTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The certificate and private key of a node or client, and the trusted authorities. Thread-safe.
 *
 * <p>They are PEM files in one folder, named as in a Kubernetes TLS secret: {@value #CERTIFICATE}
 * (with any intermediate certificates), {@value #KEY} (PKCS#8, PKCS#1 or SEC 1, no password) and
 * {@value #AUTHORITY}. Changes apply from the next handshake. While the files are unreadable or do
 * not match, the previous ones stay in use.
 *
 * <p>Only node certificates have the extended key usage serverAuth, so a client cannot act as a
 * node. Host names are not verified: the authority must sign only for this cluster.
 */
public final class Certificates {

  /*
   * Sessions are never resumed, because that would skip the check of a certificate that is no
   * longer trusted. Host names are not compared, because the addresses of nodes change. Identifying
   * nodes by subject would need that convention in every authority. OpenSSL would be another native
   * dependency, and of no use to Hazelcast and Jetty.
   */

  public static final String CERTIFICATE = "tls.crt";

  public static final String KEY = "tls.key";

  public static final String AUTHORITY = "ca.crt";

  private static final Logger LOG = Loggers.of(Certificates.class);
  private static final String SERVER_AUTHENTICATION = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";
  private static final char[] NO_PASSWORD = {};

  /** The JDK issues no session tickets if the timeout exceeds seven days. */
  private static final int NO_TICKETS_SECONDS = 8 * 24 * 3600;

  private final Path folder;

  /** Handshakes run on the threads of the links, which a blocked disk must not stall. */
  final DiskTask reload = new DiskTask("roster-certificates", this::loadIfChanged);

  private volatile Loaded loaded;

  /** Invalid files, which are not read again until they change. */
  private List<PemFiles.Version> unusable = List.of();

  /** The files last logged as unreadable; empty if their versions were unreadable too. */
  private @Nullable List<PemFiles.Version> unreadable;

  private Certificates(Path folder) throws IOException {
    this.folder = folder;
    this.loaded = load(PemFiles.Version.of(files()));
  }

  private record Loaded(
      List<PemFiles.Version> versions,
      SSLContext context,
      List<X509Certificate> chain,
      boolean isNode,
      X509TrustManager trust) {}

  /**
   * Loads the files in {@code folder}.
   *
   * @throws IllegalArgumentException if a file is missing or malformed, or the key does not match
   */
  public static Certificates in(Path folder) {
    String expected =
        "expected %s, %s and %s in the folder %s, got: "
            .formatted(CERTIFICATE, KEY, AUTHORITY, folder);
    if (Files.isRegularFile(folder)) {
      throw new IllegalArgumentException(
          expected + "a file instead of a folder; a key store (PKCS#12) must be converted to PEM");
    }
    try {
      return new Certificates(folder);
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException(expected + "no file " + e.getFile(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException(expected + e, e);
    }
  }

  /** Throws {@link IllegalArgumentException} unless this is a valid, trusted node certificate. */
  public synchronized void requireNode() {
    var file = folder.resolve(CERTIFICATE);
    var own = loaded.chain.getFirst();
    try {
      own.checkValidity();
      requireUsages(loaded);
      loaded.trust.checkClientTrusted(loaded.chain.toArray(X509Certificate[]::new), "UNKNOWN");
    } catch (CertificateExpiredException | CertificateNotYetValidException e) {
      throw new IllegalArgumentException(
          "expected a certificate that is valid now in %s, got: one for %s to %s"
              .formatted(file, own.getNotBefore().toInstant(), own.getNotAfter().toInstant()),
          e);
    } catch (CertificateException e) {
      if (!usages(own).contains(CLIENT_AUTHENTICATION)) {
        throw wrongUsages("a server's, without clientAuth");
      }
      throw new IllegalArgumentException(
          "expected a node's certificate of an authority in %s in %s, got: %s"
              .formatted(AUTHORITY, file, e.getMessage()),
          e);
    }
  }

  private void requireUsages(Loaded certificates) {
    if (!certificates.isNode) {
      var usages = usages(certificates.chain.getFirst());
      if (usages.contains(CLIENT_AUTHENTICATION)) {
        throw wrongUsages("a client's, without serverAuth");
      }
      throw wrongUsages(
          usages.isEmpty()
              ? "one without any extended key usage; issue it with extendedKeyUsage=serverAuth,clientAuth"
              : "one with neither");
    }
  }

  private IllegalArgumentException wrongUsages(String found) {
    return new IllegalArgumentException(
        "expected a node's certificate (extended key usages serverAuth and clientAuth) in %s, got: %s"
            .formatted(folder.resolve(CERTIFICATE), found));
  }

  public boolean isNode() {
    return loaded.isNode;
  }

  /** The current certificate. */
  public X509Certificate certificate() {
    reload.run();
    return loaded.chain.getFirst();
  }

  /** An engine that requires a certificate from the peer. */
  public SSLEngine serverEngine() {
    var engine = engine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  public SSLEngine clientEngine() {
    var engine = engine();
    engine.setUseClientMode(true);
    return engine;
  }

  private SSLEngine engine() {
    var engine = context().createSSLEngine();
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
    return engine;
  }

  /** The current TLS context. Do not cache it: this call reloads changed files. */
  public SSLContext context() {
    reload.run();
    return loaded.context;
  }

  private synchronized void loadIfChanged() {
    List<PemFiles.Version> versions = List.of();
    try {
      versions = PemFiles.Version.of(files());
      if (!versions.equals(loaded.versions) && !versions.equals(unusable)) {
        loadChanged(versions);
      }
    } catch (NoSuchFileException e) {
      LOG.debug("certificates: files in {} are being replaced", folder, e);
    } catch (IOException e) {
      // Retry each time: a change of file owner does not change the version.
      if (!versions.equals(unreadable)) {
        LOG.warn("certificates: still using the previous ones: cannot read {}", e.toString());
      }
      unreadable = versions;
    }
  }

  private void loadChanged(List<PemFiles.Version> versions) throws IOException {
    try {
      var changed = load(versions);
      if (loaded.isNode) {
        requireUsages(changed);
      }
      loaded = changed;
      LOG.info("certificates: using the changed files in {}", folder);
    } catch (IllegalArgumentException e) {
      unusable = versions;
      LOG.warn("certificates: still using the previous ones: {}", e.getMessage());
    }
  }

  /** Whether the peer of a completed handshake presented a node certificate. */
  public static boolean isNode(SSLSession session) {
    try {
      return isNode((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private static boolean isNode(X509Certificate certificate) {
    return usages(certificate).contains(SERVER_AUTHENTICATION);
  }

  /** The extended key usages; none if the extension is missing or malformed. */
  private static List<String> usages(X509Certificate certificate) {
    try {
      return Objects.requireNonNullElse(certificate.getExtendedKeyUsage(), List.of());
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  private List<Path> files() {
    return List.of(folder.resolve(CERTIFICATE), folder.resolve(KEY), folder.resolve(AUTHORITY));
  }

  private Loaded load(List<PemFiles.Version> versions) throws IOException {
    var identity = PemFiles.identity(folder.resolve(CERTIFICATE), folder.resolve(KEY));
    var chain = identity.chain();
    var authorities = PemFiles.certificates(folder.resolve(AUTHORITY));
    try {
      var own = KeyStore.getInstance("PKCS12");
      own.load(null, NO_PASSWORD);
      own.setKeyEntry("own", identity.key(), NO_PASSWORD, chain.toArray(X509Certificate[]::new));
      var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, NO_PASSWORD);

      var trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, NO_PASSWORD);
      for (int i = 0; i < authorities.size(); i++) {
        trusted.setCertificateEntry("authority-" + i, authorities.get(i));
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);

      var context = SSLContext.getInstance("TLSv1.3");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), new SecureRandom());
      // A resumed session would skip the check of a certificate that is no longer trusted.
      context.getServerSessionContext().setSessionTimeout(NO_TICKETS_SECONDS);
      var authority = (X509TrustManager) trust.getTrustManagers()[0];
      return new Loaded(versions, context, chain, isNode(chain.getFirst()), authority);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "expected certificates for TLS in " + folder + ", got: " + e.getMessage(), e);
    }
  }
}
