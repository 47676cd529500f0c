package io.roster.node.leases.internal;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;

/** The owner of a lease's names. It drops casts, and fails calls at once. */
record LeaseProcess() implements GenServer<ProcessContext, Object> {
  @Override
  public Init<ProcessContext> init(ProcessContext self) {
    return Init.ok(self);
  }

  @Override
  public Next<ProcessContext> handle(Object message, ProcessContext self) {
    self.refuse(
        self.envelope(message),
        new ExitReason.Crashed("the name belongs to a lease, which receives no messages"));
    return Next.proceed(self);
  }
}
