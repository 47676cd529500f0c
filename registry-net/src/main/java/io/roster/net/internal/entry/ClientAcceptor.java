package io.roster.net.internal.entry;

import com.google.protobuf.ByteString;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the clients of a node. Thread-safe and non-blocking.
 *
 * <p>A request whose target is known is forwarded on the connection's I/O thread. Everything else
 * runs in the part {@code clients}: announcements, requests that waited for a name, and cleanup
 * after a disconnect.
 *
 * <p>Passing every request through the part would add a context switch and limit all clients to one
 * core.
 */
public final class ClientAcceptor {
  private static final ByteString LEAVING = announcement(new Result.Leaving());

  final ProcessSystem system;
  final TopicListeners listeners;
  final MessageTypes types;
  final MessageDecoder decoder;
  final NameResolver names;
  final Part part;
  final Function<ClientSession, RegistrySession> registry;
  final ClientSearches searches;
  final CastChecks casts;
  private final Map<ClientSession, ClientConversation> conversations = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> deserted = new CompletableFuture<>();
  private volatile ByteString members = announcement(new Result.Members(List.of()));
  private volatile boolean leaving;

  /** Null until it has started, and on a node without sockets. */
  volatile @Nullable ClientRebalancer rebalancer;

  /** {@code registry} makes the session for a client's connection. */
  public ClientAcceptor(
      ProcessSystem system,
      TopicListeners listeners,
      MessageTypes types,
      NameResolver names,
      Function<ClientSession, RegistrySession> registry) {
    this.registry = registry;
    this.system = system;
    this.listeners = listeners;
    this.types = types;
    this.decoder = MessageDecoder.of(system);
    this.names = names;
    this.part = Part.start(system, "clients");
    this.casts = new CastChecks(system, types);
    this.searches = new ClientSearches(names, "search@" + system.node().name());
  }

  public void serve(ClientPort port) {
    // A crash may have interrupted an announcement. Repeating one is harmless.
    part.onRestart(this::announceToAll);
    port.onClients(new Sessions());
  }

  /** Announces the link addresses of the live members to current and future clients. */
  public void members(Collection<InetSocketAddress> addresses) {
    members = announcement(new Result.Members(List.copyOf(addresses)));
    part.execute(this::announceToAll);
  }

  /**
   * Refuses new clients and asks the others to connect to another node. Pending requests still get
   * their replies. Completes when the last client has disconnected.
   */
  public CompletableFuture<?> leave() {
    leaving = true;
    // On the caller's thread, because the caller may close the connections next.
    announceToAll();
    completeIfDeserted();
    return deserted.copy();
  }

  /**
   * Asks the connected clients to try these nodes instead. Those that reach none of them come back.
   */
  public void sendAway(Collection<InetSocketAddress> addresses) {
    ByteString better = announcement(new Result.Members(List.copyOf(addresses)));
    part.execute(
        () -> {
          for (ClientConversation conversation : conversations.values()) {
            conversation.send(better);
            conversation.send(LEAVING);
          }
        });
  }

  boolean isLeaving() {
    return leaving;
  }

  Stream<ClientConversation> conversations() {
    return conversations.values().stream();
  }

  private void completeIfDeserted() {
    if (leaving && conversations.isEmpty()) {
      deserted.complete(null);
    }
  }

  private void announceToAll() {
    conversations.values().forEach(this::announce);
  }

  private void announce(ClientConversation to) {
    to.send(members);
    if (leaving) {
      to.send(LEAVING);
    }
  }

  static ByteString announcement(Result result) {
    return ClientWire.encode(new Response(0, result));
  }

  private final class Sessions implements ClientPort.ClientListener {
    @Override
    public boolean isAccepting() {
      return !leaving;
    }

    @Override
    public void onOpen(ClientSession session) {
      var conversation = new ClientConversation(session, ClientAcceptor.this);
      // Added first, so that the client misses no later announcement.
      conversations.put(session, conversation);
      part.execute(() -> announce(conversation));
    }

    @Override
    public void onFrame(ClientSession session, ByteString payload) {
      var conversation = conversations.get(session);
      if (conversation != null) {
        conversation.receive(payload);
      }
    }

    @Override
    public void onClose(ClientSession session) {
      var conversation = conversations.remove(session);
      if (conversation != null) {
        conversation.feed.unsubscribeAll();
        conversation.registry.close();
        part.execute(conversation::cancelAll);
        completeIfDeserted();
      }
    }
  }
}
