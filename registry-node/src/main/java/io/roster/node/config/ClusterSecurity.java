package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.net.tls.Certificates;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The secrets and certificates of a node.
 *
 * @param secret shared by all nodes, but not with clients; if empty, nodes and clients share the
 *     secret that is generated for the user
 * @param secondSecret accepted from other nodes too, while the secret is rotated
 * @param clientSecret authenticates clients without a certificate; if only this is empty, they are
 *     refused
 * @param secondClientSecret accepted from clients too, while their secret is rotated
 * @param certificates enable TLS on all ports except gossip, which has its own encryption
 * @param unencrypted whether the node may listen outside loopback without certificates
 * @param gossipKeyFile if empty, the gossip keys are derived from the secrets
 */
public record ClusterSecurity(
    Optional<Secret> secret,
    Optional<Secret> secondSecret,
    Optional<Secret> clientSecret,
    Optional<Secret> secondClientSecret,
    Optional<Certificates> certificates,
    boolean unencrypted,
    Optional<Path> gossipKeyFile) {

  /** For one user's nodes and clients on one machine. They share {@code ~/.roster/secret}. */
  public static final ClusterSecurity DEFAULT = only(Optional.empty());

  private static final String SAME =
      "expected a secret for clients that differs from the cluster's, got: the same";

  /** Refuses a client secret that would let clients join as nodes. */
  public ClusterSecurity {
    checkArgument(
        secret.filter(it -> !it.isPublic()).isEmpty() || !secret.equals(clientSecret), SAME);
  }

  /** Only a cluster secret: no client secret and no certificates. */
  public static ClusterSecurity of(Secret secret) {
    return only(Optional.of(secret));
  }

  private static ClusterSecurity only(Optional<Secret> secret) {
    Optional<Secret> none = Optional.empty();
    return new ClusterSecurity(secret, none, none, none, Optional.empty(), false, Optional.empty());
  }

  /** Also accepts nodes that use {@code second}, so that the secret can change without a stop. */
  public ClusterSecurity withSecondSecret(Secret second) {
    return new ClusterSecurity(
        secret,
        Optional.of(second),
        clientSecret,
        secondClientSecret,
        certificates,
        unencrypted,
        gossipKeyFile);
  }

  public ClusterSecurity withClientSecret(Secret first) {
    return new ClusterSecurity(
        secret,
        secondSecret,
        Optional.of(first),
        secondClientSecret,
        certificates,
        unencrypted,
        gossipKeyFile);
  }

  /** Also accepts clients that use {@code second}, so that they can change one at a time. */
  public ClusterSecurity withSecondClientSecret(Secret second) {
    return new ClusterSecurity(
        secret,
        secondSecret,
        clientSecret,
        Optional.of(second),
        certificates,
        unencrypted,
        gossipKeyFile);
  }

  public ClusterSecurity withCertificates(Certificates certificates) {
    return withEncryption(Optional.of(certificates), unencrypted, gossipKeyFile);
  }

  /** Allows the node to listen outside loopback without certificates. */
  public ClusterSecurity withoutEncryption() {
    return withEncryption(certificates, true, gossipKeyFile);
  }

  public ClusterSecurity withGossipKeyFile(Path file) {
    return withEncryption(certificates, unencrypted, Optional.of(file));
  }

  ClusterSecurity withEncryption(Optional<Certificates> tls, boolean plain, Optional<Path> keys) {
    return new ClusterSecurity(
        secret, secondSecret, clientSecret, secondClientSecret, tls, plain, keys);
  }

  void requireFitOutsideLoopback() {
    requireLong("secret", secret);
    secondSecret.ifPresent(_ -> requireLong("second-secret", secondSecret));
    clientSecret.ifPresent(_ -> requireLong("client-secret", clientSecret));
    secondClientSecret.ifPresent(_ -> requireLong("second-client-secret", secondClientSecret));
    checkArgument(
        Stream.concat(clientSecret.stream(), secondClientSecret.stream())
            .map(Optional::of)
            .noneMatch(it -> it.equals(secret) || it.equals(secondSecret)),
        SAME);
    if (certificates.isEmpty() && !unencrypted) {
      throw new IllegalArgumentException(
          "expected --certs DIR with certificates ('roster certs' creates some for development) or"
              + " --unencrypted for a node outside loopback, got: neither");
    }
  }

  private static void requireLong(String key, Optional<Secret> secret) {
    int length = secret.filter(it -> !it.isPublic()).map(it -> it.text().length()).orElse(0);
    checkArgument(
        length >= Secret.CHARACTERS_MIN,
        "expected roster.cluster.%s or %s-file with at least %s characters for a node outside loopback, got: %s",
        key,
        key,
        Secret.CHARACTERS_MIN,
        length > 0 ? length + " characters" : secret.isEmpty() ? "none" : "a public one");
  }
}
