package io.roster.net.transport.internal.netty;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Host;
import io.roster.net.internal.EventLoopScheduler;
import io.roster.net.options.LinkOptions;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport.LinkListener;
import io.roster.net.transport.internal.link.Link;
import io.roster.net.transport.internal.link.Link.Connection;
import io.roster.net.transport.internal.link.LinkEffect;
import io.roster.net.transport.internal.link.LinkInput;
import io.roster.net.transport.internal.link.LinkMachine;
import io.roster.net.wire.LinkMessage.Data;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the {@link LinkMachine} on its own thread and performs its effects. Only that thread writes
 * the maps; any thread may read them.
 *
 * <p>Busy processes cannot delay this thread's heartbeats. It is not an I/O loop, because link
 * listeners run on it and can take long: they fire all monitors of a lost node. A slow listener
 * delays heartbeats and link events, but no frames.
 */
final class LinkHost {

  private static final Logger LOG = Loggers.of(LinkHost.class);
  private static final long CLOSE_SECONDS = 5;

  final Map<NodeName, OpenLink> open = new ConcurrentHashMap<>();

  /** Includes the closing links, which still deliver frames. */
  final Map<NodeName, Integer> protocols = new ConcurrentHashMap<>();

  final Map<NodeName, LinkProblem> problems = new ConcurrentHashMap<>();
  final List<LinkListener> listeners = new CopyOnWriteArrayList<>();

  volatile @Nullable ByteBudget budget;

  private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();
  private final DefaultEventExecutor thread;
  private final NodeId self;
  private final Connector connector;
  private final BiConsumer<NodeId, Data> receiver;
  private final Host<LinkInput, LinkEffect> host;

  /** A link that is up, with the connections that senders write to. */
  record OpenLink(Link link, List<LaneConnection> lanes, Optional<NodeName> relay) {

    LaneConnection connection(Lane lane) {
      if (!(lane instanceof Lane.Data(long key))) {
        return lanes.get(0);
      }
      // The serials of one application are often all even or all odd. Mixing spreads them.
      long mixed = key * 0x9e3779b97f4a7c15L;
      return lanes.get(1 + Math.floorMod(mixed ^ (mixed >>> 32), lanes.size() - 1));
    }
  }

  LinkHost(
      NodeId self, LinkOptions options, Connector connector, BiConsumer<NodeId, Data> receiver) {
    this.self = self;
    this.connector = connector;
    this.receiver = receiver;
    var machine =
        new LinkMachine(self, options.limits().dataLanes(), options.times(), new SecureRandom());
    thread = new DefaultEventExecutor(Connector.threads("links", self.name().value()));
    host = new Host<>(machine, new EventLoopScheduler(thread), this::perform);
  }

  void send(LinkInput input) {
    host.send(input);
  }

  /** Closes all links, waits until they are down, and stops the thread. */
  void shutdown() {
    send(new LinkInput.Shutdown());
    if (!terminated.completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS).join()) {
      LOG.warn("{}: links did not close within {} s", self, CLOSE_SECONDS);
    }
    var unused = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private void perform(LinkEffect effect) {
    switch (effect) {
      case LinkEffect.Dial dial -> dial(dial);
      case LinkEffect.Attach(var link, var connection) -> attach(link, lane(connection));
      case LinkEffect.Accept(var connection) -> lane(connection).accept();
      case LinkEffect.Refuse(var connection, var code, var detail) ->
          lane(connection).refuse(code, detail);
      case LinkEffect.Discard(var connection) -> lane(connection).close("no longer needed");
      case LinkEffect.Relay relay -> {
        var inbound = lane(relay.connection());
        inbound.execute(() -> connector.relay(inbound, relay));
      }
      case LinkEffect.Publish(var link, var connections, var relay) -> {
        var lanes = connections.stream().map(LinkHost::lane).toList();
        protocols.put(link.peer().name(), lanes.get(0).protocol());
        open.put(link.peer().name(), new OpenLink(link, lanes, relay));
      }
      case LinkEffect.Up(var peer, var lanes) -> {
        notifyListeners(listener -> listener.onUp(peer));
        lanes.forEach(connection -> lane(connection).open());
      }
      case LinkEffect.Switch(var relayed, var direct) -> lane(relayed).switchTo(lane(direct));
      case LinkEffect.Close close -> close(close);
      case LinkEffect.Down(var peer) -> {
        protocols.remove(peer.name());
        notifyListeners(listener -> listener.onDown(peer));
      }
      case LinkEffect.Heartbeat(var connections) -> {
        var silent = connections.stream().filter(each -> !lane(each).pollActivity()).toList();
        connections.forEach(each -> lane(each).sendHeartbeat());
        host.handle(new LinkInput.Silent(Set.copyOf(silent)));
      }
      case LinkEffect.Problem(var peer, var code, var detail) ->
          problems.put(peer, new LinkProblem(code.isPermanent(), detail));
      case LinkEffect.ClearProblem(var peer) -> problems.remove(peer);
      case LinkEffect.Log(var level, var message) ->
          LOG.atLevel(level).log("{}: {}", self, message);
      case LinkEffect.Terminated() -> terminated.complete(true);
    }
  }

  private void dial(LinkEffect.Dial dial) {
    connector.dial(
        dial,
        new DialHandshake.Callbacks(
            () -> send(new LinkInput.HelloSent(dial)),
            (lane, peer) -> send(new LinkInput.DialSucceeded(dial, peer, lane)),
            (code, detail) -> send(new LinkInput.DialFailed(dial, code, detail))));
  }

  private void attach(Link link, LaneConnection lane) {
    var peer = link.peer();
    ByteBudget known = budget;
    if (known != null) {
      lane.drawFrom(known, "link", peer.name().value());
    }
    lane.attach(
        data -> receiver.accept(peer, data),
        () -> {},
        reason -> send(new LinkInput.Broken(link, reason)));
  }

  private void close(LinkEffect.Close close) {
    NodeId peer = close.link().peer();
    open.remove(peer.name());
    var unused =
        allOf(close.connections(), it -> lane(it).stop(close.reason(), close.isAbort()))
            .thenCompose(stopped -> allOf(listeners, it -> it.beforeDown(peer)))
            .whenComplete((done, e) -> send(new LinkInput.Closed(close.link())));
  }

  private static <T> CompletableFuture<?> allOf(
      List<T> all, Function<T, CompletableFuture<?>> start) {
    return CompletableFuture.allOf(all.stream().map(start).toArray(CompletableFuture<?>[]::new));
  }

  private void notifyListeners(Consumer<LinkListener> event) {
    for (var listener : listeners) {
      try {
        event.accept(listener);
      } catch (RuntimeException e) {
        LOG.error("{}: a link listener failed", self, e);
      }
    }
  }

  private static LaneConnection lane(Connection connection) {
    return (LaneConnection) connection;
  }
}
