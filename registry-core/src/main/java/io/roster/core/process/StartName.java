package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.signal.ExitReason;
import java.util.Optional;

/** The name that a process registers before its {@code init} runs. */
public sealed interface StartName {

  record Anonymous() implements StartName {}

  record Local(ProcessName name) implements StartName {}

  record InRegistry(Via via) implements StartName {}

  /** The crash detail of a start whose registration was refused or timed out. */
  record NameNotTaken(ProcessName name, String why) {}

  /** Registers the name. Returns empty on success, otherwise the result of the failed start. */
  default <H> Optional<StartResult<H>> take(ProcessSystem system, Pid pid) {
    return switch (this) {
      case Anonymous() -> Optional.empty();
      case Local(ProcessName name) -> refusal(system.names().register(name, pid));
      case InRegistry(Via via) -> refusal(via.registry().register(via.name(), pid));
    };
  }

  default Optional<Pid> holder(ProcessSystem system) {
    return switch (this) {
      case Anonymous() -> Optional.empty();
      case Local(ProcessName name) -> system.whereis(name);
      case InRegistry(Via via) -> via.registry().whereis(via.name());
    };
  }

  private static <H> Optional<StartResult<H>> refusal(Registration registration) {
    return switch (registration) {
      case Registration.Registered registered -> Optional.empty();
      case Registration.AlreadyRegistered(var name, Pid owner) ->
          Optional.of(new StartResult.AlreadyStarted<>(owner));
      case Registration.NotAlive(var name, Pid pid) ->
          failed(
              new ExitReason.Crashed("name " + name + ": the process exited during registration"));
      case Registration.Refused(var name, String detail) ->
          failed(notTaken(name, "refused: " + detail));
      case Registration.Unknown(var name, String detail) ->
          failed(notTaken(name, "no reply: " + detail));
    };
  }

  private static <H> Optional<StartResult<H>> failed(ExitReason reason) {
    return Optional.of(new StartResult.Failed<>(reason));
  }

  private static ExitReason notTaken(ProcessName name, String why) {
    return new ExitReason.Crashed("name " + name + ": " + why, new NameNotTaken(name, why));
  }
}
