package io.roster.testkit.drill.workers;

import io.roster.core.server.CallResult;

/** What the senders of a load were told, counted in messages. Thread-safe. */
final class Outcomes {
  private long accepted;
  private long refused;
  private long unknown;

  synchronized void add(CallResult<?> result, int messages) {
    switch (result) {
      case CallResult.Replied<?> _ -> accepted += messages;
      case CallResult.Failed<?>(var failure) when failure.certainlyNotRun() -> refused += messages;
      case CallResult.Failed<?> _ -> unknown += messages;
    }
  }

  synchronized long accepted() {
    return accepted;
  }

  synchronized long refused() {
    return refused;
  }

  synchronized long unknown() {
    return unknown;
  }
}
