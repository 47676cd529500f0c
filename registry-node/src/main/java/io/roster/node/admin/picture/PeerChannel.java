package io.roster.node.admin.picture;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.PendingRequests;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.node.admin.picture.AdminFrame.Ask;
import io.roster.node.admin.picture.AdminFrame.BuiltFrom;
import io.roster.node.admin.picture.AdminFrame.Load;
import io.roster.node.admin.picture.AdminFrame.Reply;
import io.roster.node.admin.picture.AdminFrame.Usage;
import io.roster.node.common.internal.SourceCommit;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Exchanges {@link AdminFrame}s over the links. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class PeerChannel {

  private static final Logger LOG = Loggers.of(PeerChannel.class);

  private final Transport transport;
  private final Build own;
  private final PendingRequests<NodeName, Optional<Reply>> waiting = new PendingRequests<>();
  private final Map<NodeId, Build> builds = new ConcurrentHashMap<>();

  private record Build(SourceCommit commit, String appVersion) {
    static final Build UNKNOWN = new Build(SourceCommit.UNKNOWN, "");
  }

  /** {@code appVersion} is that of this node, or empty. */
  public PeerChannel(Transport transport, String appVersion) {
    this.transport = transport;
    this.own = new Build(SourceCommit.OWN, appVersion);
  }

  /** {@code loads} and {@code usages} must not block. {@code asks} runs on a new virtual thread. */
  public void listen(
      BiConsumer<NodeName, Load> loads,
      BiConsumer<NodeName, Usage> usages,
      Function<Ask, Reply> asks) {
    transport.onLinks(Transport.LinkListener.of(this::sendBuild, this::onDown));
    transport.onFrames(
        Feature.ADMIN,
        (from, frame) -> {
          try {
            switch (AdminFrame.decode(frame.payload())) {
              case Load load -> loads.accept(from.name(), load);
              case Usage usage -> usages.accept(from.name(), usage);
              case BuiltFrom build -> onBuild(from, build);
              case Ask ask -> Thread.startVirtualThread(() -> send(from.name(), asks.apply(ask)));
              case Reply reply -> onReply(from.name(), reply);
            }
          } catch (CodecException e) {
            LOG.debug("admin: dropped an invalid frame from {}: {}", from, e.getMessage());
          }
        });
    transport.peers().forEach(this::sendBuild);
  }

  /** Unknown unless it is this node or a linked one. */
  public SourceCommit commitOf(NodeId node) {
    return buildOf(node).commit();
  }

  /** Empty unless it is this node or a linked one, and knows the version of its application. */
  public String appVersionOf(NodeId node) {
    return buildOf(node).appVersion();
  }

  private Build buildOf(NodeId node) {
    return node.equals(transport.self()) ? own : builds.getOrDefault(node, Build.UNKNOWN);
  }

  private void sendBuild(NodeId peer) {
    Optional<String> version = Optional.of(own.appVersion()).filter(it -> !it.isEmpty());
    send(peer.name(), new BuiltFrom(own.commit().line(), version));
  }

  /** Replies once, because the peer may not have listened yet when the link came up. */
  private void onBuild(NodeId from, BuiltFrom frame) {
    var build = new Build(SourceCommit.parse(frame.commit()), frame.appVersion().orElse(""));
    if (builds.put(from, build) == null) {
      sendBuild(from);
    }
  }

  /** Waits for the reply. Empty if there is no link, the link closes or the time is up. */
  public Optional<Reply> ask(
      NodeName peer, String route, Map<String, String> segments, Duration timeout) {
    var call = waiting.add(peer, Optional.empty());
    try {
      return send(peer, new Ask(call.id(), route, segments))
          ? call.result()
              .completeOnTimeout(Optional.empty(), timeout.toNanos(), TimeUnit.NANOSECONDS)
              .join()
          : Optional.empty();
    } finally {
      waiting.abandon(call.id());
    }
  }

  void broadcast(AdminFrame message) {
    Frame frame = encode(message);
    transport.peers().forEach(peer -> send(peer.name(), frame));
  }

  private void onReply(NodeName from, Reply reply) {
    if (waiting.idsOf(from).contains(reply.id())) {
      waiting.complete(reply.id(), Optional.of(reply));
    }
  }

  private void onDown(NodeId peer) {
    builds.remove(peer);
    waiting.idsOf(peer.name()).forEach(waiting::abandon);
  }

  private boolean send(NodeName peer, AdminFrame message) {
    return send(peer, encode(message));
  }

  private boolean send(NodeName peer, Frame frame) {
    return transport.send(peer, Lane.control(), frame) instanceof Sent.Queued;
  }

  private static Frame encode(AdminFrame message) {
    try {
      return new Frame(Feature.ADMIN, AdminFrame.CODEC.encode(message));
    } catch (CodecException e) {
      throw new IllegalArgumentException("cannot send to another node: " + e.getMessage(), e);
    }
  }
}
