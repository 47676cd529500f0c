package io.roster.node.config;

import io.roster.net.internal.input.UserSecret;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.options.Cookie;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The secrets that a running node accepts, and the keys that they give for each port.
 *
 * <p>As in a gossip keyring, a node uses its first secret and accepts all. So two nodes can talk if
 * each has the other's first secret, and each round of a rotation keeps that true.
 *
 * @param ofClients empty if clients need a certificate
 * @hidden Internal: public only for Roster's own packages.
 */
public record NodeSecrets(List<Secret> ofNodes, List<Secret> ofClients) {

  /** Generates the user's secret if the node needs it, and there is none. */
  public static NodeSecrets of(ClusterSecurity security) {
    return of(security, () -> UserSecret.ofThisUser().get());
  }

  /** Throws as {@link #of} does if the user's secret is not private, but writes nothing. */
  public static void check(ClusterSecurity security) {
    var _ = of(security, () -> UserSecret.ofThisUser().find().orElse("not generated yet"));
  }

  /**
   * The defaults, today's and that of release 7, are the secrets of clients too. A node on the
   * latter also accepts the former, which is the first round of a rotation.
   */
  static NodeSecrets of(ClusterSecurity security, Supplier<String> usersSecret) {
    boolean needsUsers =
        security
            .secret()
            .map(it -> it.isPublic() && security.secondSecret().isEmpty())
            .orElse(true);
    Optional<Secret> users =
        needsUsers ? Optional.of(new Secret(usersSecret.get())) : Optional.empty();
    List<Secret> ofNodes =
        present(security.secret().or(() -> users), security.secondSecret(), users);
    List<Secret> ofClients =
        security.clientSecret().isPresent()
            ? present(security.clientSecret(), security.secondClientSecret())
            : present(
                users,
                ofNodes.stream().filter(Secret::isPublic).findAny(),
                security.secondClientSecret());
    return new NodeSecrets(ofNodes, ofClients);
  }

  @SafeVarargs
  private static List<Secret> present(Optional<Secret>... secrets) {
    var all = Stream.<Secret>builder();
    for (var secret : secrets) {
      secret.ifPresent(all);
    }
    return all.build().distinct().toList();
  }

  /** Whether every program on this machine can connect. */
  public boolean acceptsPublicSecret() {
    return Stream.concat(ofNodes.stream(), ofClients.stream()).anyMatch(Secret::isPublic);
  }

  public Cookie linkCookie() {
    return cookie(ofNodes, it -> Cookie.of(it.text())).orElseThrow();
  }

  public Optional<Cookie> clientCookie() {
    return cookie(ofClients, it -> Cookie.of(it.text()));
  }

  public Cookie hazelcastCookie() {
    return cookie(ofNodes, it -> Cookie.of(it.keyFor("hazelcast", 32))).orElseThrow();
  }

  private static Optional<Cookie> cookie(List<Secret> secrets, Function<Secret, Cookie> derive) {
    return secrets.stream().map(derive).reduce(Cookie::or);
  }

  /** Slow for a secret that a person may have chosen. */
  public Keyring gossipKeys(String cluster) {
    return new Keyring(ofNodes.stream().map(it -> gossipKey(it, cluster)).toList());
  }

  /**
   * The {@code stored} keys, with those of this node's secrets in place of the public secret's. A
   * data directory of release 7 has that key if {@code roster keys} has never removed it.
   */
  public Keyring withoutPublicKey(Keyring stored, String cluster) {
    GossipKey known = gossipKey(Secret.ofRelease7(), cluster);
    return new Keyring(
        stored.keys().stream()
            .flatMap(
                key -> key.equals(known) ? gossipKeys(cluster).keys().stream() : Stream.of(key))
            .distinct()
            .toList());
  }

  private static GossipKey gossipKey(Secret secret, String cluster) {
    return UserSecret.isGenerated(secret.text())
        ? GossipKey.parse(
            Base64.getEncoder().encodeToString(secret.keyFor("gossip " + cluster, GossipKey.BYTES)))
        : GossipKey.fromPassphrase(secret.text(), cluster);
  }
}
