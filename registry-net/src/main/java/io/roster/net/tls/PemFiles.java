package io.roster.net.tls;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.roster.net.internal.input.UserBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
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
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads certificates and private keys from PEM files. */
final class PemFiles {

  private static final int FILE_BYTES_MAX = 4 << 20;

  private static final Set<String> CERTIFICATE_LABELS =
      Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7");
  private static final Set<String> KEY_LABELS =
      Set.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ENCRYPTED PRIVATE KEY");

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

  /** A private key, its certificate, and the issuers of that certificate in order. */
  record Identity(PrivateKey key, List<X509Certificate> chain) {

    @Override
    public String toString() {
      return chain.getFirst().getSubjectX500Principal().toString();
    }
  }

  /** All certificates in {@code file}, in order; at least one. The file may also be in DER. */
  static List<X509Certificate> certificates(Path file) throws IOException {
    byte[] bytes = read(file);
    var blocks = PemBlock.all(bytes);
    var encoded =
        blocks.stream()
            .filter(block -> CERTIFICATE_LABELS.contains(block.label()))
            .map(block -> block.bytes(file))
            .toList();
    String expected = "expected certificates in PEM form in " + file + ", got: ";
    var found = new ArrayList<X509Certificate>();
    try {
      for (byte[] der : blocks.isEmpty() ? List.of(bytes) : encoded) {
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(der))
            .forEach(certificate -> found.add((X509Certificate) certificate));
      }
    } catch (CertificateException e) {
      throw new IllegalArgumentException(
          expected
              + (blocks.isEmpty()
                  ? PemBlock.describe(bytes)
                  : "a damaged one, or one with OpenSSL's trust settings"),
          e);
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(expected + PemBlock.describe(bytes));
    }
    return List.copyOf(found);
  }

  /** Reads a private key and finds its certificate. Errors never contain the key. */
  static Identity identity(Path certificateFile, Path keyFile) throws IOException {
    var certificates = certificates(certificateFile);
    PemBlock block = keyBlock(keyFile);
    byte[] encoded = block.bytes(keyFile);
    String found = "a damaged key, or one of another algorithm";
    for (X509Certificate owner : certificates) {
      PublicKey half = owner.getPublicKey();
      try {
        var pkcs8 = block.label().equals("PRIVATE KEY") ? encoded : toPkcs8(encoded, half);
        var key =
            KeyFactory.getInstance(half.getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        if (matches(key, half)) {
          return new Identity(key, chain(owner, certificates));
        }
        found = "the key of another one";
      } catch (GeneralSecurityException e) {
        // The key may belong to the next certificate.
      }
    }
    throw new IllegalArgumentException(
        "expected the key of the certificate (%s) in %s, got: %s"
            .formatted(certificates.getFirst().getPublicKey().getAlgorithm(), keyFile, found));
  }

  private static PemBlock keyBlock(Path file) throws IOException {
    byte[] bytes = read(file);
    var keys =
        PemBlock.all(bytes).stream().filter(block -> KEY_LABELS.contains(block.label())).toList();
    String found =
        keys.isEmpty()
            ? PemBlock.describe(bytes)
            : "an encrypted one; remove its password with 'openssl pkey -in FILE -out NEW'";
    return keys.stream()
        .filter(block -> !block.isEncrypted())
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "expected a private key in PEM form (PKCS#8, PKCS#1 or SEC 1) in %s, got: %s"
                        .formatted(file, found)));
  }

  /**
   * Wraps a key of PKCS#1 or SEC 1, which the JDK cannot read. PKCS#8 adds a version and the
   * identifier of the algorithm and curve, which is the first element of the public key.
   */
  private static byte[] toPkcs8(byte[] key, PublicKey owner) {
    var publicKey = ByteBuffer.wrap(owner.getEncoded());
    var unused = readHeader(publicKey);
    int start = publicKey.position();
    int length = readHeader(publicKey);
    byte[] algorithm = Arrays.copyOfRange(publicKey.array(), start, publicKey.position() + length);
    return element(0x30, Bytes.concat(element(0x02, new byte[1]), algorithm, element(0x04, key)));
  }

  /** Reads the tag and length of a DER element, and returns the length. */
  private static int readHeader(ByteBuffer der) {
    der.get();
    int first = Byte.toUnsignedInt(der.get());
    if (first < 0x80) {
      return first;
    }
    byte[] digits = new byte[first - 0x80];
    der.get(digits);
    return new BigInteger(1, digits).intValueExact();
  }

  private static byte[] element(int tag, byte[] content) {
    byte[] digits = Ints.toByteArray(content.length);
    int zeros = Integer.numberOfLeadingZeros(content.length) / 8;
    return content.length < 0x80
        ? Bytes.concat(new byte[] {(byte) tag, (byte) content.length}, content)
        : Bytes.concat(
            new byte[] {(byte) tag, (byte) (0x84 - zeros)},
            Arrays.copyOfRange(digits, zeros, 4),
            content);
  }

  /** Files list the issuers in any order. */
  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> all) {
    var chain = new ArrayList<X509Certificate>();
    var next = Optional.of(own);
    while (next.isPresent()) {
      chain.add(next.get());
      var issuer = next.get().getIssuerX500Principal();
      next =
          all.stream()
              .filter(it -> it.getSubjectX500Principal().equals(issuer) && !chain.contains(it))
              .findFirst();
    }
    return List.copyOf(chain);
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

  /** An {@link IOException} makes a running node try again, although the file has not changed. */
  private static byte[] read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder");
    }
    return UserBytes.read(file, FILE_BYTES_MAX);
  }
}
