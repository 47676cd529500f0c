package io.roster.core.naming;

import io.roster.core.identity.ProcessName;

/**
 * A name in a specific registry, like Elixir's {@code :via} tuple.
 *
 * @see <a href="https://hexdocs.pm/elixir/GenServer.html#module-name-registration">via</a>
 */
public record Via(NameRegistry registry, ProcessName name) {

  @Override
  public String toString() {
    return "via " + name;
  }
}
