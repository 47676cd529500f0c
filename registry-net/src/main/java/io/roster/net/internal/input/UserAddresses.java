package io.roster.net.internal.input;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;
import com.google.common.primitives.Ints;
import java.util.regex.Pattern;

/** Parses a host with an optional port, for the options of nodes and clients. */
public final class UserAddresses {

  private static final int PORT_MAX = 65_535;

  /** Hazelcast logs {@code [10.0.0.7]:7001}, but Guava accepts only IPv6 addresses in brackets. */
  private static final Pattern NEEDLESS_BRACKETS = Pattern.compile("^\\[([^:]*)](?=:)");

  private UserAddresses() {}

  /**
   * Does not resolve the host. An IPv6 address without brackets is a host without a port.
   *
   * @param expected the forms that the caller accepts, for the error message
   * @throws IllegalArgumentException if the text is malformed or has no host
   */
  public static HostAndPort parse(String text, String expected) {
    HostAndPort parsed;
    try {
      parsed = HostAndPort.fromString(NEEDLESS_BRACKETS.matcher(text).replaceFirst("$1"));
    } catch (IllegalArgumentException e) {
      Integer port = Ints.tryParse(text.substring(text.lastIndexOf(':') + 1));
      checkArgument(
          port == null || port <= PORT_MAX,
          "expected a port from 1 to %s, got: %s",
          PORT_MAX,
          port);
      throw UserValues.refusal(expected, text);
    }
    if (parsed.getHost().isEmpty()) {
      throw UserValues.refusal(expected, text);
    }
    return parsed;
  }
}
