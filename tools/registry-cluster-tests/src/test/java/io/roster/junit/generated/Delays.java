package io.roster.junit.generated;

import static org.assertj.core.api.Assertions.fail;

import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import java.time.Duration;

/**
 * A server that replies after a delay on the clock of the protocols. A test cluster counts a
 * process that waits for a reply as idle and skips that time, so a slow handler costs no real time.
 */
record Delays(Scheduler clock) implements GenServer<Boolean, Delays.Wait> {

  record Wait(Duration time, ReplyTo<Boolean> reply) {}

  private record Started(ServerRef<Wait> server) {}

  /** Returns early if the node stops. */
  static void pass(ProcessSystem system, int millis) {
    var _ =
        on(system)
            .<Boolean>call(reply -> new Wait(Duration.ofMillis(millis), reply), Program.TIMEOUT);
  }

  static Scheduler clockOf(ProcessSystem system) {
    return system
        .extension(Part.Schedulers.class, () -> fail("expected a node of a test cluster"))
        .forPart("delays");
  }

  private static ServerRef<Wait> on(ProcessSystem system) {
    var delays = new Delays(clockOf(system));
    return system.extension(
            Started.class,
            () ->
                new Started(ServerRef.of(system, delays.begin(system, StartOptions.DEFAULT).pid())))
        .server;
  }

  @Override
  public Init<Boolean> init(ProcessContext self) {
    return Init.ok(true);
  }

  @Override
  public Next<Boolean> handle(Wait wait, Boolean state) {
    var _ = clock.after(wait.time, () -> wait.reply.reply(true));
    return Next.proceed(state);
  }
}
