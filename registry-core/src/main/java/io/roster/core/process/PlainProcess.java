package io.roster.core.process;

import io.roster.core.identity.Pid;

/** Makes a {@link ProcessBody} startable, for example by a supervisor. */
public record PlainProcess(ProcessBody body) implements Startable<Pid> {

  public static PlainProcess of(ProcessBody body) {
    return new PlainProcess(body);
  }

  @Override
  public PendingStart<Pid> begin(ProcessSystem system, StartOptions options) {
    return system.startAsync(body, options);
  }
}
