package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;

/** A change of a name's owner, as this node sees it. */
public sealed interface NameEvent {

  ProcessName name();

  record Registered(ProcessName name, Pid owner) implements NameEvent {}

  record Moved(ProcessName name, Pid before, Pid owner) implements NameEvent {}

  record Unregistered(ProcessName name, Pid before) implements NameEvent {}

  /** Called on the names thread, one event at a time. Must not block. */
  @FunctionalInterface
  interface Listener {

    void on(NameEvent event);
  }

  @FunctionalInterface
  interface Subscription extends AutoCloseable {

    /** Stops the events. One that is being delivered may still arrive. */
    @Override
    void close();
  }
}
