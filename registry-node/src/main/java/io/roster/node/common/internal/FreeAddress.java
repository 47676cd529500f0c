package io.roster.node.common.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Checks or chooses Hazelcast's port before its member starts. */
public final class FreeAddress {
  private FreeAddress() {}

  /** Returns {@code bind}, with a free port instead of port 0. Throws if it cannot be bound. */
  public static InetSocketAddress of(InetSocketAddress bind) throws IOException {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(bind);
      return new InetSocketAddress(bind.getAddress(), socket.getLocalPort());
    } catch (IOException e) {
      throw new IOException("name store: cannot listen on " + bind + ": " + e.getMessage(), e);
    }
  }
}
