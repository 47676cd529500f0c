package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;

/** A change of a name's owner, as this node sees it. */
public sealed interface NameEvent {

  ProcessName name();

  record Registered(ProcessName name, Pid owner) implements NameEvent {}

  record Moved(ProcessName name, Pid before, Pid owner) implements NameEvent {}

  record Unregistered(ProcessName name, Pid before) implements NameEvent {}

  /**
   * Gets every event in order, shortly after the change. It may block and register names. The name
   * listeners of a node run one at a time on a virtual thread, so a slow one delays the others.
   * While 100,000 events wait, further events of one name are merged into their net change.
   */
  @FunctionalInterface
  interface Listener {

    void on(NameEvent event);
  }

  @FunctionalInterface
  interface Subscription extends AutoCloseable {

    /**
     * Stops the events. Outside a listener, it waits up to a second for earlier ones to be
     * delivered. One that is being delivered may still arrive.
     */
    @Override
    void close();
  }
}
