package io.roster.net.client;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.entry.ClientAcceptor;
import io.roster.net.internal.entry.NameResolver;
import io.roster.net.internal.remote.RemoteSignals;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.options.LinkTimes;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.net.transport.internal.netty.OpenTransport;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** A minimal node that serves clients. All nodes of a test share one name registry. */
final class ClientNode implements AutoCloseable {

  /** Differs per JVM, because a redial can reach a port that a parallel test has taken. */
  static final String SECRET = "secret " + ProcessHandle.current().pid();

  static final LinkOptions OPTIONS =
      LinkOptions.of("test", Cookie.of(SECRET))
          .withClientCookie(Cookie.of(SECRET))
          .withTimes(
              new LinkTimes(
                  Duration.ofMillis(200),
                  50,
                  Duration.ofSeconds(10),
                  Duration.ofMillis(20),
                  Duration.ofMillis(200)));

  final ProcessSystem system;
  final NettyTransport links;
  final ClientAcceptor acceptor;

  ClientNode(String name, long incarnation, NameResolver names) throws BindException {
    this(name, incarnation, names, ClientMessages.TYPES);
  }

  ClientNode(String name, long incarnation, NameResolver names, MessageTypes types)
      throws BindException {
    var id = new NodeId(new NodeName(name), incarnation);
    system = ProcessSystem.builder(id).reporter(_ -> {}).build();
    links =
        OpenTransport.start(
            id, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), OPTIONS);
    RemoteSignals.connect(system, ByteBudget.of(system), links, types);
    acceptor =
        new ClientAcceptor(system, TopicListeners.of(system), types, names, _ -> (_, _) -> {});
    acceptor.serve(links);
  }

  InetSocketAddress address() {
    return links.localAddress();
  }

  @Override
  public void close() {
    links.close();
    system.close();
  }

  static final class SharedNames implements NameResolver {
    private final Map<ProcessName, Pid> owners = new ConcurrentHashMap<>();

    Optional<Pid> whereis(ProcessName name) {
      return Optional.ofNullable(owners.get(name));
    }

    void register(ProcessName name, Pid pid) {
      owners.put(name, pid);
    }

    @Override
    public CompletionStage<Optional<Pid>> resolve(
        ProcessName name, String workerType, Optional<Pid> gone, Duration budget) {
      return CompletableFuture.completedFuture(
          whereis(name).filter(pid -> !gone.equals(Optional.of(pid))));
    }
  }
}
