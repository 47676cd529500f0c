package io.roster.core.naming;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.Optional;

/**
 * Maps names to pids. Thread-safe.
 *
 * @see <a href="https://hexdocs.pm/elixir/GenServer.html#module-name-registration">via</a>
 */
public interface NameRegistry {

  /** Registers a local process until it exits or unregisters. May block on a remote store. */
  Registration register(ProcessName name, Pid pid);

  /** Releases {@code name}. Returns false if {@code pid} does not hold it. */
  boolean unregister(ProcessName name, Pid pid);

  /** Looks up a name without blocking. The process may have just exited. */
  Optional<Pid> whereis(ProcessName name);
}
