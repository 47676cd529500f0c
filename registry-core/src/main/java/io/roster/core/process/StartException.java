package io.roster.core.process;

/** Thrown when a process fails to start. */
public final class StartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient StartResult<?> result;

  StartException(StartResult<?> result) {
    super("could not be started: " + result);
    this.result = result;
  }

  public StartResult<?> result() {
    return result;
  }
}
