package io.roster.net.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Reads certificates and private keys from PEM files. */
final class PemFiles {

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

  private PemFiles() {}

  /** Detects changes of a file. */
  record Version(FileTime modified, long bytes) {

    static List<Version> of(List<Path> files) throws IOException {
      var versions = new ArrayList<Version>();
      for (Path file : files) {
        versions.add(new Version(Files.getLastModifiedTime(file), Files.size(file)));
      }
      return List.copyOf(versions);
    }
  }

  /** All certificates in {@code file}, in order; at least one. */
  static List<X509Certificate> certificates(Path file) throws IOException {
    try (var in = Files.newInputStream(file)) {
      var found =
          CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (found.isEmpty()) {
        throw new IllegalArgumentException("expected certificates in PEM form in " + file);
      }
      return found;
    } catch (CertificateException e) {
      throw new IllegalArgumentException(
          "expected certificates in PEM form in " + file + ", got: " + e.getMessage(), e);
    }
  }

  /** Reads a private key and checks that it matches {@code owner}. Errors never contain the key. */
  static PrivateKey key(Path file, PublicKey owner) throws IOException {
    var pem = KEY.matcher(Files.readString(file, StandardCharsets.US_ASCII));
    if (!pem.find()) {
      throw new IllegalArgumentException(
          "expected a key in " + file + " between BEGIN PRIVATE KEY and END PRIVATE KEY (PKCS#8)");
    }
    try {
      var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
      var key = KeyFactory.getInstance(owner.getAlgorithm()).generatePrivate(encoded);
      if (matches(key, owner)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "expected the " + owner.getAlgorithm() + " key of the certificate in " + file, e);
    }
    throw new IllegalArgumentException(
        "expected the key of the certificate in " + file + ", got: the key of another one");
  }

  private static boolean matches(PrivateKey key, PublicKey owner) throws GeneralSecurityException {
    byte[] probe = {1, 2, 3};
    var signature =
        Signature.getInstance(
            switch (owner.getAlgorithm()) {
              case "EC" -> "SHA256withECDSA";
              case "RSA" -> "SHA256withRSA";
              default -> owner.getAlgorithm();
            });
    signature.initSign(key);
    signature.update(probe);
    byte[] signed = signature.sign();
    signature.initVerify(owner);
    signature.update(probe);
    return signature.verify(signed);
  }
}
