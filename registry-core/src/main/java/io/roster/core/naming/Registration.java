package io.roster.core.naming;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;

/** The result of registering a name. */
public sealed interface Registration {

  record Registered(ProcessName name, Pid pid) implements Registration {}

  record AlreadyRegistered(ProcessName name, Pid owner) implements Registration {}

  /** The process is dead, so nothing was registered. */
  record NotAlive(ProcessName name, Pid pid) implements Registration {}

  /** The registry does not currently accept registrations. */
  record Refused(ProcessName name, String detail) implements Registration {}

  /** The registration timed out and may have succeeded. Look up the name to find out. */
  record Unknown(ProcessName name, String detail) implements Registration {}
}
