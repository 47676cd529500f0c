package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.net.tls.Certificates;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The secrets and certificates of a node.
 *
 * @param secret shared by all nodes, but not with clients
 * @param clientSecret authenticates clients without a certificate; if empty, they are refused
 * @param certificates enable TLS on all ports except gossip, which has its own encryption
 * @param unencrypted whether the node may listen outside loopback without certificates
 * @param gossipKeyFile if empty, the gossip key is derived from the secret
 */
public record ClusterSecurity(
    Secret secret,
    Optional<Secret> clientSecret,
    Optional<Certificates> certificates,
    boolean unencrypted,
    Optional<Path> gossipKeyFile) {

  /** For nodes and clients on one machine. Trusts every program on it. */
  public static final ClusterSecurity DEVELOPMENT =
      of(Secret.DEVELOPMENT).withClientSecret(Secret.DEVELOPMENT);

  /** Refuses a client secret that would let clients join as nodes. */
  public ClusterSecurity {
    if (!secret.isDevelopment() && clientSecret.equals(Optional.of(secret))) {
      throw new IllegalArgumentException(
          "expected a secret for clients that differs from the cluster's, got: the same");
    }
  }

  /** Only a cluster secret: no client secret and no certificates. */
  public static ClusterSecurity of(Secret secret) {
    return new ClusterSecurity(secret, Optional.empty(), Optional.empty(), false, Optional.empty());
  }

  public ClusterSecurity withClientSecret(Secret clientSecret) {
    return new ClusterSecurity(
        secret, Optional.of(clientSecret), certificates, unencrypted, gossipKeyFile);
  }

  public ClusterSecurity withCertificates(Certificates certificates) {
    return new ClusterSecurity(
        secret, clientSecret, Optional.of(certificates), unencrypted, gossipKeyFile);
  }

  /** Allows the node to listen outside loopback without certificates. */
  public ClusterSecurity withoutEncryption() {
    return new ClusterSecurity(secret, clientSecret, certificates, true, gossipKeyFile);
  }

  public ClusterSecurity withGossipKeyFile(Path file) {
    return new ClusterSecurity(secret, clientSecret, certificates, unencrypted, Optional.of(file));
  }

  void requireFitOutsideLoopback() {
    requireLong("roster.cluster.secret or secret-file", secret);
    clientSecret.ifPresent(
        found -> requireLong("roster.cluster.client-secret or client-secret-file", found));
    if (certificates.isEmpty() && !unencrypted) {
      throw new IllegalArgumentException(
          "expected --certs DIR with certificates ('roster certs' creates some for development) or"
              + " --unencrypted for a node outside loopback, got: neither");
    }
  }

  private static void requireLong(String key, Secret secret) {
    int length = secret.text().length();
    checkArgument(
        !secret.isDevelopment() && length >= Secret.CHARACTERS_MIN,
        "expected %s with at least %s characters for a node outside loopback, got: %s",
        key,
        Secret.CHARACTERS_MIN,
        secret.isDevelopment() ? "none" : length + " characters");
  }
}
