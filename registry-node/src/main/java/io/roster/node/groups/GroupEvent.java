package io.roster.node.groups;

import io.roster.core.identity.Pid;
import java.util.List;

/** Sent to a process after {@link Groups#monitor}. A pid occurs once for each join or leave. */
public sealed interface GroupEvent {

  /** Processes have joined, or their node has connected. */
  record Joined(String scope, String group, List<Pid> pids) implements GroupEvent {}

  /** Processes have left or exited, or their node has disconnected. */
  record Left(String scope, String group, List<Pid> pids) implements GroupEvent {}
}
