package io.roster.core.process;

/** Which kind of thread runs a server's handlers. */
public enum RunsOn {
  /** Cheap. Handlers may block but should not compute for long. */
  VIRTUAL,
  /** For CPU-bound servers, and for servers that CPU-bound code must not delay. */
  PLATFORM
}
