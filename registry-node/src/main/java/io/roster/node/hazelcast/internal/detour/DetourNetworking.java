package io.roster.node.hazelcast.internal.detour;

import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.Networking;
import io.roster.net.internal.detour.Detour;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes Hazelcast dial its members through a {@link Detour}. */
public record DetourNetworking(Networking direct, Detour detour) implements Networking {

  public static Networking unwrap(Networking networking) {
    return networking instanceof DetourNetworking wrapper ? wrapper.direct : networking;
  }

  @Override
  public Channel register(ChannelInitializer initializer, SocketChannel socket, boolean isDialler)
      throws IOException {
    var channel = direct.register(initializer, socket, isDialler);
    return isDialler ? Reflection.newProxy(Channel.class, new Diverted(channel)) : channel;
  }

  @Override
  public void restart() {
    direct.restart();
  }

  @Override
  public void shutdown() {
    direct.shutdown();
  }

  private final class Diverted extends AbstractInvocationHandler {
    private final Channel channel;
    private volatile @Nullable InetSocketAddress target;

    Diverted(Channel channel) {
      this.channel = channel;
    }

    @Override
    protected @Nullable Object handleInvocation(
        Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
      if (method.getName().equals("connect")
          && arguments[0] instanceof InetSocketAddress to
          && arguments[1] instanceof Integer timeoutMillis) {
        connect(to, timeoutMillis);
        return null;
      }
      // Hazelcast takes this for an address of the member, so it must not be the parent's.
      if (method.getName().equals("remoteSocketAddress")) {
        return target;
      }
      try {
        return method.invoke(channel, arguments);
      } catch (InvocationTargetException e) {
        throw Objects.requireNonNullElse(e.getCause(), e);
      }
    }

    private void connect(InetSocketAddress to, int timeoutMillis) throws IOException {
      target = to;
      try {
        channel.socket().getChannel().configureBlocking(true);
        detour.connect(channel.socket(), to, timeoutMillis);
      } catch (IOException e) {
        channel.close();
        // As in Hazelcast, whose members could not deserialize every subclass.
        throw new IOException(e.getMessage() + " to address " + to);
      }
    }

    @Override
    public String toString() {
      return channel.toString();
    }
  }
}
