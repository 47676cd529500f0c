package io.roster.net.membership.internal.discovery;

/** A DNS name that resolves to seeds. */
public sealed interface SeedName {

  /**
   * A host name or literal. Each of its addresses is a seed, as in a Kubernetes headless service.
   */
  record Host(String host, int port) implements SeedName {

    @Override
    public String toString() {
      return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
  }

  /** The name of SRV records, such as {@code _gossip._udp.roster.example.org}. */
  record Srv(String name) implements SeedName {

    public Srv {
      if (!name.matches("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})*\\.?")
          || name.length() > 253) {
        throw new IllegalArgumentException(
            "expected a name such as _gossip._udp.roster.example.org, got: \"" + name + "\"");
      }
    }

    @Override
    public String toString() {
      return "SRV " + name;
    }
  }
}
