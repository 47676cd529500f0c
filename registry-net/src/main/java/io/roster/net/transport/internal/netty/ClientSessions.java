package io.roster.net.transport.internal.netty;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import io.netty.util.NetUtil;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.ClientPort.ClientListener;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Sent;
import io.roster.net.transport.internal.netty.Outgoing.Urgency;
import io.roster.net.wire.RefusalCode;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The clients that are connected to this node. Thread-safe. */
final class ClientSessions {

  private static final Logger LOG = Loggers.of(ClientSessions.class);

  /** Nodes do not count, so clients cannot lock them out. */
  private static final int CLIENTS_MAX = 4096;

  private final NodeId self;
  private final LinkTimes times;
  private final AtomicReference<@Nullable ClientListener> registered = new AtomicReference<>();

  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosing;
  private volatile @Nullable ByteBudget budget;
  private volatile @Nullable PartialFrames turns;

  private record Session(String label, LaneConnection lane, LinkTimes times)
      implements ClientSession {
    @Override
    public boolean isSilent() {
      return lane.isSilentFor(times.heartbeat());
    }

    @Override
    public String address() {
      return lane.channel.remoteAddress() instanceof InetSocketAddress peer
          ? NetUtil.toAddressString(peer.getAddress())
          : "";
    }

    @Override
    public Sent send(ByteString payload) {
      return send(payload, 0);
    }

    @Override
    public Sent send(ByteString payload, long key) {
      return lane.send(Feature.CLIENT.number(), payload, key, Urgency.VITAL);
    }

    @Override
    public Sent sendReply(ByteString payload, long key) {
      return lane.send(Feature.CLIENT.number(), payload, key, Urgency.REPLY);
    }

    @Override
    public Sent sendLeavingRoom(ByteString payload) {
      return lane.send(Feature.CLIENT.number(), payload, 0, Urgency.PUBLICATION);
    }

    @Override
    public void close(String reason) {
      lane.close(reason);
    }

    @Override
    public String toString() {
      return label;
    }
  }

  ClientSessions(NodeId self, LinkTimes times) {
    this.self = self;
    this.times = times;
  }

  void drawFrom(ByteBudget budget) {
    this.budget = budget;
    turns = new PartialFrames(budget);
  }

  void listen(ClientListener listener) {
    checkState(registered.compareAndSet(null, listener), "a client listener is already registered");
  }

  void close() {
    isClosing = true;
    sessions.forEach(session -> session.close(self + " is closing"));
  }

  void onAuthenticated(String name, LaneConnection lane) {
    var listener = registered.get();
    if (listener == null || isClosing || !listener.isAccepting()) {
      lane.refuse(RefusalCode.CLOSING, self + " is not accepting clients");
    } else if (sessions.size() >= CLIENTS_MAX) {
      lane.refuse(RefusalCode.FULL, self + " already has " + sessions.size() + " clients");
    } else {
      var label = name + "@" + lane.channel.remoteAddress();
      open(new Session(label, lane, times), listener);
    }
  }

  private void open(Session session, ClientListener listener) {
    var lane = session.lane;
    sessions.add(session);
    FrameDecoder decoder = lane.channel.pipeline().get(FrameDecoder.class);
    limitMemory(session, decoder);
    lane.attach(
        data -> {
          if (data.feature() == Feature.CLIENT.number()) {
            guard(session, () -> listener.onFrame(session, data.payload()));
          }
        },
        lane::sendHeartbeat,
        reason -> {
          sessions.remove(session);
          guard(session, () -> listener.onClose(session));
        });
    lane.accept();
    guard(session, () -> listener.onOpen(session));
    var missed = new AtomicInteger();
    lane.every(
        times.heartbeat(),
        () -> {
          if (decoder != null && decoder.isInLargeFrame()) {
            lane.sendHeartbeat(); // the client's heartbeats wait behind that frame
          }
          if (lane.pollActivity() || (decoder != null && decoder.isPaused())) {
            missed.set(0);
          } else if (missed.incrementAndGet() > times.missedHeartbeatsMax()) {
            lane.close("no heartbeat for " + missed + " intervals");
          }
        });
    lane.open();
    if (isClosing) {
      lane.close(self + " is closing");
    }
  }

  /** {@code decoder} is null if the connection has closed. */
  private void limitMemory(Session session, @Nullable FrameDecoder decoder) {
    ByteBudget known = budget;
    PartialFrames frames = turns;
    if (known == null || frames == null || decoder == null) {
      return;
    }
    decoder.takeTurns(frames);
    session.lane.drawFrom(known, "client", session.label);
    session.lane.whenStalled(
        times.heartbeat(),
        Math.ceilDiv(times.missedHeartbeatsMax(), 2),
        () -> {
          known.onDisconnected(session.label);
          session.close("client is too slow: it has stopped reading");
        });
  }

  private void guard(Session session, Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException e) {
      LOG.error("{}: the client listener failed for {}", self, session.label, e);
    }
  }
}
