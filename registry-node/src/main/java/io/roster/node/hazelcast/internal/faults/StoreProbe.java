package io.roster.node.hazelcast.internal.faults;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.roster.core.identity.NodeName;
import io.roster.net.internal.detour.Detour;
import io.roster.net.membership.Membership;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes a round trip to a peer's Hazelcast port, which may be all that is sick on its node. */
public record StoreProbe(
    Membership membership,
    Supplier<Optional<HazelcastInternals>> running,
    Predicate<NodeName> isRelayed) {

  private static final int TIMEOUT_MILLIS = 1_000;

  /**
   * Does not block. Returns null while either member starts or leaves, while this one merges, and
   * for a relayed peer, which {@code CutConnections} handles.
   */
  public @Nullable CompletionStage<?> probe(NodeName name) {
    var peer = membership.member(name).filter(it -> it.isUp() && it.metadata().arbiterReady());
    var address = peer.flatMap(it -> it.metadata().arbiterAddress());
    try {
      var own = running.get().filter(HazelcastInternals::isActive);
      if (address.isEmpty() || own.isEmpty() || isRelayed.test(name)) {
        return null;
      }
      var target = new Address(address.get());
      return own.get().nodeAt(target).isPresent()
          ? own.get().ping(target).orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
          : CompletableFuture.runAsync(() -> connect(address.get()), Thread::startVirtualThread);
    } catch (HazelcastInstanceNotActiveException _) {
      return null;
    }
  }

  /** A member of another cluster would not reply to a ping. */
  private static void connect(InetSocketAddress address) {
    try (var socket = new Socket()) {
      if (Detour.OF_THIS_JVM.isPresent()) {
        Detour.OF_THIS_JVM.get().connect(socket, address, TIMEOUT_MILLIS);
      } else {
        socket.connect(address, TIMEOUT_MILLIS);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
