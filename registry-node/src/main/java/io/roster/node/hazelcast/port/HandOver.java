package io.roster.node.hazelcast.port;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.server.tcp.TcpServer;
import com.hazelcast.internal.server.tcp.TcpServerConnectionManager;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes an accepted connection to Hazelcast. Version 5.7.0 has no public API for this, so this
 * class calls two package-private methods.
 */
final class HandOver {

  private static final Hidden NEW_CHANNEL =
      Hidden.find("newChannel", SocketChannel.class, boolean.class);
  private static final Hidden NEW_CONNECTION =
      Hidden.find("newConnection", Channel.class, Address.class, boolean.class);

  /** A method of the connection manager; null if this version lacks it. */
  private record Hidden(String name, @Nullable Method method) {

    static Hidden find(String name, Class<?>... parameters) {
      String qualified = "TcpServerConnectionManager." + name;
      try {
        var method = TcpServerConnectionManager.class.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return new Hidden(qualified, method);
      } catch (NoSuchMethodException e) {
        return new Hidden(qualified, null);
      }
    }
  }

  private HandOver() {}

  static List<String> missingMethods() {
    return Stream.of(NEW_CHANNEL, NEW_CONNECTION)
        .filter(hidden -> hidden.method == null)
        .map(Hidden::name)
        .toList();
  }

  /** Returns false while the server is stopped, for example during a merge. */
  static boolean to(TcpServer server, SocketChannel peer) throws IOException {
    // The server starts and stops under the same lock.
    synchronized (server) {
      if (!server.isLive()) {
        return false;
      }
      var manager = server.getConnectionManager(EndpointQualifier.MEMBER);
      var channel = (Channel) call(NEW_CHANNEL, manager, peer, false);
      try {
        var _ = call(NEW_CONNECTION, manager, channel, null, true);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
      return true;
    }
  }

  private static Object call(
      Hidden hidden, TcpServerConnectionManager manager, @Nullable Object... arguments)
      throws IOException {
    try {
      return Objects.requireNonNull(hidden.method, hidden.name).invoke(manager, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IOException("Hazelcast did not take a connection", e);
    }
  }
}
