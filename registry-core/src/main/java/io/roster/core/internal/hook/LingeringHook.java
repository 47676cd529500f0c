package io.roster.core.internal.hook;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitHook;

/** An exit hook that stays after its process has given up what the hook would release. */
public interface LingeringHook extends ExitHook {

  /** Whether the exit of this worker's process would release anything. Does not block. */
  boolean hasWorkFor(Pid worker);
}
