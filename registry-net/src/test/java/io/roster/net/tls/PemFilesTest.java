package io.roster.net.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Named.named;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStore.PasswordProtection;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls createKeys first
class PemFilesTest {

  private static final String PASSWORD = "for-tests";
  private static final String CURVE = "06082a8648ce3d030107";

  @TempDir private Path folder;
  private Path store;

  /** Self-signed, without extended key usages. */
  private PrivateKeyEntry rsa;

  /** Signed by {@link #rsa}, with only serverAuth. */
  private PrivateKeyEntry ec;

  @BeforeAll
  void createKeys(@TempDir Path keys) throws Exception {
    store = keys.resolve("keys.p12");
    rsa = generate("rsa", "-keyalg RSA -keysize 2048 -ext bc=ca:true");
    ec = generate("ec", "-keyalg EC -groupname secp256r1 -signer rsa -ext eku=serverAuth");
  }

  @Test
  void a_key_in_pkcs1_is_read() throws Exception {
    byte[] pkcs8 = rsa.getPrivateKey().getEncoded();
    byte[] pkcs1 = Arrays.copyOfRange(pkcs8, 26, pkcs8.length);

    var key = (RSAPrivateKey) identity(certificate(rsa), pem("RSA PRIVATE KEY", pkcs1)).key();

    assertThat(key.getPrivateExponent())
        .isEqualTo(((RSAPrivateKey) rsa.getPrivateKey()).getPrivateExponent());
  }

  @Test
  void a_key_in_sec1_is_read_after_its_parameters() throws Exception {
    var hex = HexFormat.of();
    var secret = ((ECPrivateKey) ec.getPrivateKey()).getS();
    String point = hex.formatHex(ec.getCertificate().getPublicKey().getEncoded(), 26, 91);
    String sec1 = "30770201010420%064xa00a%sa144034200%s".formatted(secret, CURVE, point);
    String file =
        pem("EC PARAMETERS", hex.parseHex(CURVE)) + pem("EC PRIVATE KEY", hex.parseHex(sec1));

    var key = (ECPrivateKey) identity(certificate(ec), file).key();

    assertThat(key.getS()).isEqualTo(secret);
  }

  Stream<Named<Function<String, byte[]>>> savedForms() {
    return Stream.of(
        named("byte order mark", pem -> pem.replace("-----BEG", "\uFEFF-----BEG").getBytes(UTF_8)),
        named("UTF-16", pem -> pem.getBytes(UTF_16)),
        named("CRLF", pem -> pem.replace("\n", "\r\n").getBytes(UTF_8)),
        named("indented", pem -> pem.indent(4).getBytes(UTF_8)),
        named("one line", pem -> pem.replace("\n", " ").getBytes(UTF_8)),
        named("from JSON", pem -> pem.replace("\n", "\\n").getBytes(UTF_8)),
        named("text in Latin-1", pem -> ("subject=Zoë\n" + pem + "end").getBytes(ISO_8859_1)));
  }

  @ParameterizedTest
  @MethodSource("savedForms")
  void one_file_may_hold_the_key_and_the_chain_in_any_order(Function<String, byte[]> save)
      throws Exception {
    Path file = folder.resolve("all.pem");
    Files.write(file, save.apply(certificate(rsa) + key(ec) + certificate(ec)));

    var identity = PemFiles.identity(file, file);

    assertThat(identity.chain().toArray())
        .containsExactly(ec.getCertificate(), rsa.getCertificate());
  }

  @Test
  void an_authority_that_is_commented_out_is_not_trusted() throws Exception {
    String text = certificate(ec).replaceAll("(?m)^", "# ") + certificate(rsa);

    var trusted = PemFiles.certificates(Files.writeString(folder.resolve("ca.crt"), text));

    assertThat(trusted.toArray()).containsExactly(rsa.getCertificate());
  }

  @Test
  void an_unusable_key_is_described_and_not_quoted() throws Exception {
    String key = key(ec);
    String withPassword = "-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n";

    assertRefused(key.replace("PRIVATE", "ENCRYPTED PRIVATE"), "an encrypted one");
    assertRefused(
        key.replace("PRIVATE", "EC PRIVATE").replaceFirst("-----\n", withPassword),
        "an encrypted one");
    assertRefused(key.replace("PRIVATE", "OPENSSH PRIVATE"), "only OPENSSH PRIVATE KEY");
    assertRefused(key.substring(0, 100), "without its END line");
    assertRefused(Base64.getEncoder().encodeToString(key.getBytes(UTF_8)), "base64 -d");
    assertRefused(key(rsa), "another algorithm");
    assertRefused(certificate(ec), "only CERTIFICATE");
    assertRefused("", "an empty file");
  }

  @Test
  void a_key_store_is_recognized() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PemFiles.certificates(store))
        .withMessageContaining("a PKCS#12 key store");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Certificates.in(store))
        .withMessageContaining("a file instead of a folder");
  }

  @Test
  void a_node_names_the_extended_key_usage_that_is_missing() throws Exception {
    Files.writeString(folder.resolve(Certificates.AUTHORITY), certificate(rsa));

    var _ = identity(certificate(rsa), key(rsa));
    assertThatIllegalArgumentException()
        .isThrownBy(Certificates.in(folder)::requireNode)
        .withMessageContaining("without any extended key usage");
    var _ = identity(certificate(ec), key(ec));
    assertThatIllegalArgumentException()
        .isThrownBy(Certificates.in(folder)::requireNode)
        .withMessageContaining("a server's, without clientAuth");
  }

  private void assertRefused(String keyFile, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> identity(certificate(ec), keyFile))
        .withMessageContainingAll("tls.key", message)
        .withMessageNotContaining(key(ec).lines().toList().get(1));
  }

  private PemFiles.Identity identity(String certificates, String key) throws IOException {
    return PemFiles.identity(
        Files.writeString(folder.resolve(Certificates.CERTIFICATE), certificates),
        Files.writeString(folder.resolve(Certificates.KEY), key));
  }

  private PrivateKeyEntry generate(String alias, String options) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    var command = new ArrayList<>(List.of(keytool, "-J-XX:TieredStopAtLevel=1", "-genkeypair"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    command.addAll(List.of("-alias", alias, "-dname", "CN=" + alias, "-startdate", "-1d"));
    command.addAll(Splitter.on(' ').splitToList(options));
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    char[] password = PASSWORD.toCharArray();
    return (PrivateKeyEntry)
        KeyStore.getInstance(store.toFile(), password)
            .getEntry(alias, new PasswordProtection(password));
  }

  private static String certificate(PrivateKeyEntry entry) throws Exception {
    return pem("CERTIFICATE", entry.getCertificate().getEncoded());
  }

  private static String key(PrivateKeyEntry entry) {
    return pem("PRIVATE KEY", entry.getPrivateKey().getEncoded());
  }

  private static String pem(String label, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
