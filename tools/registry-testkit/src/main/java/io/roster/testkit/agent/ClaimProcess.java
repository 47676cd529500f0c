package io.roster.testkit.agent;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.time.Duration;

/**
 * Registers a name, holds it and reports what happens to it. Retries after an unknown outcome,
 * which is safe because registration is idempotent for one process.
 */
record ClaimProcess(int id, ProcessName name, NameRegistry names) implements ProcessBody {

  record Release() {}

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  @Override
  public void run(ProcessContext self) {
    self.trapExits(true);
    if (claim(self)) {
      hold(self);
    }
  }

  private boolean claim(ProcessContext self) {
    while (true) {
      switch (names.register(name, self.pid())) {
        case Registration.Registered(ProcessName _, Pid pid) -> {
          AgentLine.print("granted", id, pid);
          return true;
        }
        case Registration.AlreadyRegistered(ProcessName _, Pid owner) -> {
          AgentLine.print("denied", id, owner);
          return false;
        }
        case Registration.NotAlive _ -> {
          return false;
        }
        case Registration.Refused(ProcessName _, String detail) ->
            AgentLine.print("retrying", id, detail);
        case Registration.Unknown(ProcessName _, String detail) ->
            AgentLine.print("retrying", id, detail);
      }
      if (self.receive(Signal.Exit.class, RETRY_DELAY).isPresent()) {
        return false;
      }
    }
  }

  private void hold(ProcessContext self) {
    while (true) {
      switch (self.receive()) {
        case Signal.Exit(Pid _, ExitReason.NameConflict(ProcessName lost, Pid winner), boolean _)
            when lost.equals(name) -> {
          AgentLine.print("lost", id, winner);
          return;
        }
        case Signal.Exit(Pid _, ExitReason reason, boolean _) -> {
          AgentLine.print("ended", id, reason);
          return;
        }
        case Release() -> {
          boolean held = names.unregister(name, self.pid());
          AgentLine.print(held ? "removed" : "not-removed", id);
          return;
        }
        default -> {}
      }
    }
  }
}
