package io.roster.testkit.drill.internal.workers;

import com.google.common.net.HostAndPort;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** A PostgreSQL URL that still works when a relay's address replaces its host. */
public final class RelayedUrl {

  private static final Pattern ONE_SERVER =
      Pattern.compile("jdbc:postgresql://([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?(/.*)");

  /** Parameters that name the server again, or compare its name with its certificate. */
  private static final Pattern NEEDS_ITS_HOST =
      Pattern.compile("(?i)[?&]((pg)?(host|port)=|sslmode=verify-full)");

  private static final int DEFAULT_PORT = 5432;
  private static final int PORT_MAX = 65_535;

  private final String host;
  private final int port;
  private final String rest;

  private RelayedUrl(String host, int port, String rest) {
    this.host = host;
    this.port = port;
    this.rest = rest;
  }

  public static Optional<RelayedUrl> parse(String url) {
    var parts = ONE_SERVER.matcher(url);
    if (!parts.matches() || NEEDS_ITS_HOST.matcher(url).find()) {
      return Optional.empty();
    }
    int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
    return port > PORT_MAX
        ? Optional.empty()
        : Optional.of(new RelayedUrl(parts.group(1), port, parts.group(3)));
  }

  public InetSocketAddress server() {
    return new InetSocketAddress(host, port);
  }

  public String through(String relay) {
    return through(HostAndPort.fromParts(relay, port));
  }

  public String through(HostAndPort relay) {
    return "jdbc:postgresql://" + relay + rest;
  }
}
