package io.roster.testkit.cluster;

import io.roster.node.config.HostPort;
import java.util.regex.Pattern;

/**
 * The addresses that {@code roster node --json} prints when it is ready.
 *
 * @param arbiter the address of the Hazelcast member
 */
public record ReadyLine(HostPort gossip, HostPort link, HostPort admin, HostPort arbiter) {

  public static final String PREFIX = "{\"event\":\"ready\"";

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

  /** Also for {@code http}, which only a node with that port prints. */
  public static HostPort address(String line, String key) {
    var matcher = Pattern.compile("\"" + key + "\":\"([^\"]+)\"").matcher(line);
    if (!is(line) || !matcher.find()) {
      throw new IllegalArgumentException("expected a ready line with " + key + ", got: " + line);
    }
    return HostPort.parse(matcher.group(1));
  }
}
