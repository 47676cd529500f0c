package io.roster.node.hazelcast.port;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.server.tcp.TcpServer;
import com.hazelcast.internal.server.tcp.TcpServerConnectionManager;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Passes an accepted connection to Hazelcast. Version 5.7.0 has no public API for this, so this
 * class calls two package-private methods.
 */
final class HandOver {

  private static final Method NEW_CHANNEL =
      method("newChannel", SocketChannel.class, boolean.class);
  private static final Method NEW_CONNECTION =
      method("newConnection", Channel.class, Address.class, boolean.class);

  private HandOver() {}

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
      Method method, TcpServerConnectionManager manager, @Nullable Object... arguments)
      throws IOException {
    try {
      return method.invoke(manager, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IOException("Hazelcast did not take a connection", e);
    }
  }

  private static Method method(String name, Class<?>... parameters) {
    try {
      var method = TcpServerConnectionManager.class.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("expected Hazelcast 5.7.0, got: another version", e);
    }
  }
}
