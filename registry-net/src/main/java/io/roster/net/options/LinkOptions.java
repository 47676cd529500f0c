package io.roster.net.options;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.net.tls.Certificates;
import java.util.Optional;

/**
 * Connection settings of a node or client.
 *
 * @param cluster the cluster name; peers with another one are refused
 * @param cookie the secret that this end authenticates with
 * @param clientCookie on a node without certificates, the secret of clients; empty refuses them
 * @param certificates enables TLS on every connection
 */
public record LinkOptions(
    String cluster,
    Cookie cookie,
    Optional<Cookie> clientCookie,
    Optional<Certificates> certificates,
    Limits limits,
    LinkTimes times) {

  /** The cookie of clients that authenticate by certificate. It is not secret. */
  private static final Cookie CERTIFIED = Cookie.of("a certificate proves the client");

  public LinkOptions {
    checkArgument(
        !cluster.isBlank() && cluster.length() <= 255,
        "expected a cluster name of 1 to 255 characters, got: \"%s\"",
        cluster);
  }

  /** Defaults without encryption. A node passes the cluster secret, a client the client secret. */
  public static LinkOptions of(String cluster, Cookie cookie) {
    return new LinkOptions(
        cluster, cookie, Optional.empty(), Optional.empty(), Limits.DEFAULT, LinkTimes.DEFAULT);
  }

  /** Defaults for a client with a certificate. */
  public static LinkOptions of(String cluster, Certificates certificates) {
    return of(cluster, CERTIFIED).withCertificates(certificates);
  }

  public LinkOptions withClientCookie(Cookie clientCookie) {
    return new LinkOptions(cluster, cookie, Optional.of(clientCookie), certificates, limits, times);
  }

  public LinkOptions withCertificates(Certificates certificates) {
    return new LinkOptions(cluster, cookie, clientCookie, Optional.of(certificates), limits, times);
  }

  public LinkOptions withLimits(Limits limits) {
    return new LinkOptions(cluster, cookie, clientCookie, certificates, limits, times);
  }

  public LinkOptions withTimes(LinkTimes times) {
    return new LinkOptions(cluster, cookie, clientCookie, certificates, limits, times);
  }

  /** The cookie that clients must prove. Empty if this node accepts no clients. */
  public Optional<Cookie> cookieOfClients() {
    return certificates.isPresent() ? Optional.of(CERTIFIED) : clientCookie;
  }

  /**
   * Size limits.
   *
   * @param dataLanes the connections of a link for user traffic
   * @param frameBytesMax the largest message, with its addresses. The lower limit of the two ends
   *     of a connection applies
   * @param bufferBytesMax how much one connection buffers before it refuses senders
   */
  public record Limits(int dataLanes, int frameBytesMax, long bufferBytesMax) {

    public static final Limits DEFAULT = new Limits(2, 16 << 20, 32L << 20);

    public Limits {
      checkArgument(dataLanes >= 1 && dataLanes <= 15, "dataLanes must be 1 to 15");
      checkArgument(
          frameBytesMax >= 1024 && frameBytesMax <= 1 << 30,
          "frameBytesMax must be 1 KiB to 1 GiB");
      checkArgument(bufferBytesMax >= frameBytesMax, "the buffer must hold the largest frame");
    }

    /** Sets the largest frame, and enlarges the buffer if it would not hold two. */
    public Limits withFrameBytesMax(int bytesMax) {
      return new Limits(dataLanes, bytesMax, Math.max(bufferBytesMax, 2L * bytesMax));
    }
  }
}
