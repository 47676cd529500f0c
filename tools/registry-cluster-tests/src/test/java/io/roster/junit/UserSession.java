package io.roster.junit;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The recipe of sessions with presence. Each connected user has a server with a name such as {@code
 * users/ada}, and a status in its metadata, so {@code streamClaims("users/")} lists who is online.
 * Register {@link Message} in a module, start a session for each connection, and cast {@link Close}
 * when the user disconnects.
 *
 * <p>A new login takes the name over in one step. The former session forwards pushes for a minute,
 * so one can arrive after a later one. Pushes are lost when a node or a link fails: keep those that
 * must arrive in a worker.
 */
record UserSession(GlobalNames names, String name, Consumer<String> socket)
    implements GenServer<UserSession.State, UserSession.Message> {

  sealed interface Message {}

  record Push(String text) implements Message {}

  record SetStatus(String status, ReplyTo<Boolean> replyTo) implements Message {}

  record Close() implements Message {}

  record State(Pid self, NameEvent.Subscription watch) {}

  @Override
  public Init<State> init(ProcessContext context) {
    Pid self = context.pid();
    ServerRef<Message> ref = ServerRef.of(context.system(), self);
    var timers = context.system().timers();
    var watch =
        names.watch(
            name,
            event -> {
              if (event instanceof NameEvent.Moved moved && moved.before().equals(self)) {
                var _ = timers.after(Duration.ofMinutes(1), () -> ref.cast(new Close()));
              }
            });
    var outcome = names.reRegister(name, self, Map.of("status", "online"));
    if (!(outcome instanceof Registration.Registered)) {
      watch.close();
      throw new IllegalStateException("cannot log in: " + outcome);
    }
    return Init.ok(new State(self, watch));
  }

  @Override
  public Next<State> handle(Message message, State state) {
    switch (message) {
      case Push push when names.whereis(name).equals(Optional.of(state.self)) ->
          socket.accept(push.text);
      case Push push -> names.ref(name).cast(push);
      case SetStatus(String status, ReplyTo<Boolean> replyTo) -> {
        var outcome = names.updateMetadata(name, state.self, Map.of("status", status));
        replyTo.reply(outcome instanceof Registration.Registered);
      }
      case Close _ -> {
        return Next.stop(ExitReason.normal(), state);
      }
    }
    return Next.proceed(state);
  }

  @Override
  public void terminate(ExitReason reason, State state) {
    state.watch.close();
  }
}
