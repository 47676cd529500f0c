package io.roster.core.internal.process;

import static java.util.Objects.requireNonNull;

import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ProcessSystem;

/** Tells a test's job where it runs, even before its node has started the modules. */
public final class CurrentSystem {

  private CurrentSystem() {}

  public static ProcessSystem get() {
    return ((ProcessCell) requireNonNull(ThreadContext.currentProcess())).system();
  }
}
