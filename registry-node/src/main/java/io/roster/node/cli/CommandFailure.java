package io.roster.node.cli;

/** An error that the user can fix. It is printed without a stack trace. */
public final class CommandFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandFailure(int exitCode, String message) {
    super(message, null, false, false);
    this.exitCode = exitCode;
  }

  /** The operation failed: exit code 1. */
  public static CommandFailure failed(String message) {
    return new CommandFailure(RosterCommand.FAILED, message);
  }

  /** The arguments are invalid and nothing was attempted: exit code 2. */
  public static CommandFailure usage(String message) {
    return new CommandFailure(RosterCommand.USAGE, message);
  }

  public int exitCode() {
    return exitCode;
  }
}
