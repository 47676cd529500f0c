package io.roster.node.cli;

import java.util.concurrent.Callable;

/**
 * A subcommand of {@code roster}. Other modules list theirs in {@code META-INF/services}, with
 * picocli's {@code @Command} and a public no-argument constructor. The constructor must be cheap,
 * because the help creates all commands.
 *
 * <p>{@link #call} returns the exit code or throws {@link CommandFailure}.
 */
public interface RosterCommand extends Callable<Integer> {

  int OK = 0;

  /** The operation or check failed. */
  int FAILED = 1;

  /** The arguments are invalid; nothing was attempted. */
  int USAGE = 2;
}
