package io.roster.testkit.cluster;

import java.util.regex.Pattern;

/**
 * The addresses that {@code roster node --json} prints when it is ready.
 *
 * @param arbiter the address of the Hazelcast member
 */
public record ReadyLine(
    HostAndPort gossip, HostAndPort link, HostAndPort admin, HostAndPort arbiter) {

  public static final String PREFIX = "{\"event\":\"ready\"";

  public record HostAndPort(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  public static boolean is(String line) {
    return line.startsWith(PREFIX);
  }

  public static ReadyLine parse(String line) {
    return new ReadyLine(
        address(line, "gossip"),
        address(line, "link"),
        address(line, "admin"),
        address(line, "arbiter"));
  }

  private static HostAndPort address(String line, String key) {
    var matcher = Pattern.compile("\"" + key + "\":\"([^\"]+):(\\d+)\"").matcher(line);
    if (!is(line) || !matcher.find()) {
      throw new IllegalArgumentException("expected a ready line with " + key + ", got: " + line);
    }
    return new HostAndPort(matcher.group(1), Integer.parseInt(matcher.group(2)));
  }
}
