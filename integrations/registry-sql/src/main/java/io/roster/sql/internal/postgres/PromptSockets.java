package io.roster.sql.internal.postgres;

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

  /** The property with the limit of a connect. The driver's own cannot be below a second. */
  static final String CONNECT_MILLIS = "rosterConnectMillis";

  private final boolean hasOwnTimeout;
  private final int connectMillis;

  public PromptSockets(Properties driverProperties) {
    hasOwnTimeout = driverProperties.getProperty("connectTimeout") != null;
    connectMillis = Integer.parseInt(driverProperties.getProperty(CONNECT_MILLIS));
  }

  @Override
  public Socket createSocket() {
    return new Socket() {
      @Override
      public void connect(SocketAddress address, int timeout) throws IOException {
        super.connect(address, hasOwnTimeout ? timeout : connectMillis);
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
