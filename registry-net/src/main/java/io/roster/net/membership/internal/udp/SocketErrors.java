package io.roster.net.membership.internal.udp;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.ReadTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;

/** Classifies socket errors. */
final class SocketErrors {

  private static final String REFUSED_DEFAULT = "Connection refused";
  private static final String REFUSED = refusalMessage();

  private SocketErrors() {}

  /**
   * The JDK reports a refusal and a timeout with the same exception type and a localized message.
   * So this class learns the message from a port that is bound but not listening.
   */
  static boolean isRefused(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    // A detour reports in English.
    return failure instanceof ConnectException
        && (message.startsWith(REFUSED) || message.startsWith(REFUSED_DEFAULT));
  }

  /** Whether a peer or the network caused the error, and not a bug in this node. */
  static boolean isExternal(Throwable cause) {
    return cause instanceof IOException
        || cause instanceof DecoderException
        || cause instanceof ReadTimeoutException;
  }

  private static String refusalMessage() {
    try (var closed = SocketChannel.open();
        var client = SocketChannel.open()) {
      closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      // A system may ignore the attempt instead, which must not stall gossip.
      client.socket().connect(closed.getLocalAddress(), 100);
    } catch (ConnectException e) {
      // Some systems append the operation after a colon.
      return String.valueOf(e.getMessage()).split(":", 2)[0];
    } catch (IOException e) {
      return REFUSED_DEFAULT;
    }
    return REFUSED_DEFAULT;
  }
}
