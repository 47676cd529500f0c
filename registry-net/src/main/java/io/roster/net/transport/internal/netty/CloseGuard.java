package io.roster.net.transport.internal.netty;

import io.netty.channel.Channel;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;

/**
 * Keeps an event loop from closing a socket that another thread is writing to, because a new file
 * could get its descriptor. Netty makes a channel inactive, cancels its registration, and only then
 * closes the socket. So the cancellation waits for the writer.
 */
record CloseGuard(IoHandler handler) implements IoHandler {

  /** A thread that holds this monitor, and finds the channel active, has an open socket. */
  static Object lockOf(Channel channel) {
    return channel.unsafe(); // it is the channel's IoHandle
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new Guarded(handler.register(handle), handle);
  }

  @Override
  public void initialize() {
    handler.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return handler.run(context);
  }

  @Override
  public void prepareToDestroy() {
    handler.prepareToDestroy();
  }

  @Override
  public void destroy() {
    handler.destroy();
  }

  @Override
  public void wakeup() {
    handler.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> handleType) {
    return handler.isCompatible(handleType);
  }

  private record Guarded(IoRegistration registration, Object lock) implements IoRegistration {
    @Override
    public boolean cancel() {
      synchronized (lock) {
        return registration.cancel();
      }
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
    public <T> T attachment() {
      return registration.attachment();
    }

    @Override
    public long submit(IoOps ops) {
      return registration.submit(ops);
    }

    @Override
    public boolean isValid() {
      return registration.isValid();
    }
  }
}
