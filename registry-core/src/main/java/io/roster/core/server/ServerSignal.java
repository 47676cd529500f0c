package io.roster.core.server;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.signal.ExitReason;

/** Everything that a server receives besides its own messages. */
public sealed interface ServerSignal {

  /** A monitored process has exited. */
  record Down(Ref monitor, Destination object, ExitReason reason) implements ServerSignal {}

  /** A trapped exit signal. The parent's exit signal stops the server instead. */
  record Exit(Pid from, ExitReason reason) implements ServerSignal {}

  /** No message arrived within the idle timeout. */
  record IdleTimeout() implements ServerSignal {}

  /** A message that does not have the server's message type. */
  record Stray(Object message) implements ServerSignal {}
}
