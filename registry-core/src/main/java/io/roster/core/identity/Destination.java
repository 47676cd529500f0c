package io.roster.core.identity;

/** The address of a message: a pid, an alias, or a name on a node. */
public sealed interface Destination permits Pid, Alias, Named {

  NodeName nodeName();
}
