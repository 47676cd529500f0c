package io.roster.sql.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Properties;
import javax.net.SocketFactory;

/**
 * Sockets that notice soon when a lost server is back. The PostgreSQL driver creates this class.
 */
public final class PromptSockets extends SocketFactory {

  /** The kernel repeats a lost SYN only after a second, which is also the driver's lowest limit. */
  private static final int CONNECT_MILLIS = 400;

  private final boolean hasOwnTimeout;

  public PromptSockets(Properties driverProperties) {
    hasOwnTimeout = driverProperties.getProperty("connectTimeout") != null;
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public void connect(SocketAddress address, int timeout) throws IOException {
        super.connect(address, hasOwnTimeout ? timeout : CONNECT_MILLIS);
      }

      /*
       * With any other value, closing a TLS socket waits for a blocked write. The real option stays
       * off, so that the server still learns of the close after a network cut.
       */
      @Override
      public int getSoLinger() {
        return 0;
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return getDefault().createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return getDefault().createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return getDefault().createSocket(host, port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return getDefault().createSocket(host, port, local, localPort);
  }
}
