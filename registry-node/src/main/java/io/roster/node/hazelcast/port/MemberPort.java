package io.roster.node.hazelcast.port;

import static com.google.common.base.Preconditions.checkState;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.Config;
import com.hazelcast.config.SocketInterceptorConfig;
import com.hazelcast.core.HazelcastInstance;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.transport.RefusalLog;
import java.io.IOException;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Starts Hazelcast members that accept only authenticated peers. Thread-safe.
 *
 * <p>Hazelcast's community edition has no TLS, checks only the cluster name, and deserializes
 * whatever it receives.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class MemberPort {

  private static final Logger LOG = Loggers.of(MemberPort.class);

  private final NodeName self;
  private final MemberHandshake handshake;
  private final Ticker ticker;
  private final Function<Map<String, String>, Optional<String>> joinRefusal;
  private final RefusalLog refusals = new RefusalLog();

  /** Authenticated sockets that Hazelcast has not initialized yet. */
  private final Map<Socket, Optional<TlsSession>> authenticated =
      Collections.synchronizedMap(new WeakHashMap<>());

  private volatile Predicate<Address> hears = _ -> true;

  /** {@code joinRefusal} says why a member with these attributes must not join. */
  public MemberPort(
      NodeName self,
      MemberSecurity security,
      Ticker ticker,
      Function<Map<String, String>, Optional<String>> joinRefusal) {
    this.self = self;
    this.handshake = new MemberHandshake(security);
    this.ticker = ticker;
    this.joinRefusal = joinRefusal;
  }

  /**
   * The methods and fields that the port uses by reflection and that this version of Hazelcast
   * lacks.
   */
  public static List<String> missingInternals() {
    return Stream.concat(HandOver.missingMethods().stream(), PrivateMember.missingFields().stream())
        .toList();
  }

  /** Blocks until the member has joined. */
  public HazelcastInstance start(Config config) {
    config
        .getAdvancedNetworkConfig()
        .getEndpointConfigs()
        .values()
        .forEach(
            each ->
                each.setSocketInterceptorConfig(new SocketInterceptorConfig().setEnabled(true)));
    return PrivateMember.start(config, new MemberContext(this));
  }

  /**
   * Discards the packets of the senders that fail the test. It must not block.
   *
   * @hidden Internal: public only for Roster's own packages.
   */
  public void filterPackets(Predicate<Address> hears) {
    this.hears = hears;
  }

  boolean hears(Address sender) {
    return hears.test(sender);
  }

  /** Logs a refusal, and throws it as an {@link IllegalStateException}. */
  void checkJoin(String peer, Map<String, String> attributes) {
    Optional<String> reason = joinRefusal.apply(attributes);
    if (reason.isPresent()) {
      refused(peer, PeerRefusedException.of(reason.get()));
      throw new IllegalStateException(reason.get());
    }
  }

  /** Logs a summary of refused connections. Call it periodically. */
  public void logRefusals() {
    for (var line : refusals.due(ticker.nowNanos())) {
      LOG.warn("name store: no connection with {}", line);
    }
  }

  NodeName self() {
    return self;
  }

  void refused(String peer, PeerRefusedException refusal) {
    refusals.add(
        peer,
        refusal.isByPeer ? "it refused this node: " + refusal.reason() : refusal.reason(),
        ticker.nowNanos());
    logRefusals();
  }

  void dial(Socket socket) throws IOException {
    try {
      authenticated.put(socket, handshake.dial(socket));
    } catch (PeerRefusedException e) {
      refused(socket.getInetAddress().getHostAddress(), e);
      throw e;
    }
  }

  void accept(Socket socket) throws IOException {
    authenticated.put(socket, handshake.accept(socket));
  }

  /** Throws {@link IllegalStateException} if the socket is not authenticated. */
  Optional<TlsSession> encryption(Socket socket) {
    var tls = authenticated.remove(socket);
    checkState(tls != null, "expected an authenticated connection, got: %s", socket);
    return tls;
  }
}
