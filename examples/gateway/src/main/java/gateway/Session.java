package gateway;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.node.names.GlobalNames;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The process of one session, which numbers its requests. Roster ends the process as soon as its
 * node learns that the process has lost its name. Until then, the database refuses stale writes.
 */
record Session(String id, GlobalNames names, Ledger ledger)
    implements GenServer<Session.State, Session.Count> {

  private static final Duration IDLE_MAX = Duration.ofMinutes(5);

  /** Asks for the number of the next request. */
  record Count(ReplyTo<Reply> replyTo) {}

  sealed interface Reply {}

  /** The request has this number, and the database has stored that. */
  record Counted(long number) implements Reply {}

  /** Another process has taken the session over. The request was not counted. */
  record Superseded() implements Reply {}

  /** A count, and the token under which the database holds it. */
  record Stored(long token, long requests) {}

  /** {@code stored} is empty before the first write, and after a refused one. */
  record State(ProcessContext self, Optional<Stored> stored) {}

  static String nameOf(String id) {
    return "sessions/" + id;
  }

  @Override
  public Init<State> init(ProcessContext self) {
    return Init.ok(new State(self, Optional.empty())).withIdleTimeout(IDLE_MAX);
  }

  @Override
  public Next<State> handle(Count count, State state) {
    Optional<Stored> stored = current(state).flatMap(this::increment);
    count
        .replyTo()
        .reply(stored.isPresent() ? new Counted(stored.get().requests()) : new Superseded());
    return Next.proceed(new State(state.self(), stored)).withIdleTimeout(IDLE_MAX);
  }

  /**
   * Reads the token for each write, because it can grow: without voters, a rival may have had the
   * name during a split. The count in memory is then out of date, so it is loaded again.
   */
  private Optional<Stored> current(State state) {
    OptionalLong own = names.token(nameOf(id), state.self().pid());
    if (own.isEmpty()) {
      return Optional.empty();
    }
    long token = own.getAsLong();
    return state
        .stored()
        .filter(stored -> stored.token() == token)
        .or(() -> ledger.takeOver(id, token).map(requests -> new Stored(token, requests)));
  }

  private Optional<Stored> increment(Stored before) {
    var after = new Stored(before.token(), before.requests() + 1);
    return ledger.save(id, after.token(), after.requests()) ? Optional.of(after) : Optional.empty();
  }

  @Override
  public Next<State> handleSignal(ServerSignal signal, State state) {
    return signal instanceof ServerSignal.IdleTimeout
        ? Next.stop(ExitReason.normal(), state)
        : Next.proceed(state).withIdleTimeout(IDLE_MAX);
  }
}
