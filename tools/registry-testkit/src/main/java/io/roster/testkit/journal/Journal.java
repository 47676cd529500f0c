package io.roster.testkit.journal;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.testkit.agent.AgentLine;
import io.roster.worker.ReplyCache;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A worker that stores numbers. A retried write gets the first reply and is applied once. */
public final class Journal implements GenServer<Journal.State, Journal.Message> {

  /** The reason of the exit, and the verb that reports it to the drill. */
  public static final String PASSIVATED = "passivated";

  /** A request that timed out can arrive seconds later, after many others from its writer. */
  private static final int REPLIES_MAX = 100;

  public sealed interface Message {}

  /**
   * Numbers start at one. The reply counts the writer's earlier numbers that are missing.
   *
   * @param attempt differs for each call of the writer to this journal, also for a retry
   */
  public record Write(String writer, long number, ReplyTo<Long> replyTo, long attempt)
      implements Message {}

  public record Read(ReplyTo<Contents> replyTo) implements Message {}

  /** The numbers of each writer, and all of its attempts that the journal has handled. */
  public record Contents(Map<String, Entries> byWriter, Map<String, Entries> attempts) {

    public Contents {
      byWriter = Map.copyOf(byWriter);
      attempts = Map.copyOf(attempts);
    }

    private Contents withNumber(Write write) {
      return new Contents(with(byWriter, write.writer(), write.number()), attempts);
    }

    private Contents withAttempt(Write write) {
      return new Contents(byWriter, with(attempts, write.writer(), write.attempt()));
    }

    private static Map<String, Entries> with(Map<String, Entries> all, String writer, long number) {
      var changed = new HashMap<>(all);
      changed.put(writer, all.getOrDefault(writer, Entries.NONE).with(number));
      return changed;
    }

    private Contents merge(Contents other) {
      return new Contents(merge(byWriter, other.byWriter), merge(attempts, other.attempts));
    }

    private static Map<String, Entries> merge(
        Map<String, Entries> some, Map<String, Entries> more) {
      var merged = new HashMap<>(some);
      more.forEach((writer, entries) -> merged.merge(writer, entries, Entries::merge));
      return merged;
    }
  }

  public record State(Contents contents, Map<String, ReplyCache<Long>> replies) {

    public State {
      replies = Map.copyOf(replies);
    }

    State merge(State other) {
      var merged = new HashMap<>(replies);
      other.replies.forEach((writer, cache) -> merged.merge(writer, cache, ReplyCache::merge));
      return new State(contents.merge(other.contents), merged);
    }
  }

  private final Consumer<Pid> started;

  Journal(Consumer<Pid> started) {
    this.started = started;
  }

  @Override
  public Init<State> init(ProcessContext self) {
    started.accept(self.pid());
    return Init.ok(new State(new Contents(Map.of(), Map.of()), Map.of()));
  }

  @Override
  public Next<State> handle(Message message, State state) {
    return switch (message) {
      case Write write -> Next.proceed(write(write, state));
      case Read(ReplyTo<Contents> replyTo) -> {
        replyTo.reply(state.contents());
        yield Next.proceed(state);
      }
    };
  }

  private static State write(Write write, State state) {
    var writer = write.writer();
    var requestId = String.valueOf(write.number());
    var replies = state.replies().getOrDefault(writer, ReplyCache.ofSize(REPLIES_MAX));
    var contents = state.contents().withAttempt(write);
    var before = replies.find(requestId);
    if (before.isPresent()) {
      write.replyTo().reply(before.get());
      return new State(contents, state.replies());
    }
    contents = contents.withNumber(write);
    long missing = contents.byWriter().getOrDefault(writer, Entries.NONE).missing(write.number());
    write.replyTo().reply(missing);
    var changed = new HashMap<>(state.replies());
    changed.put(writer, replies.with(requestId, missing));
    return new State(contents, changed);
  }

  @Override
  public void terminate(ExitReason reason, State state) {
    if (reason.equals(new ExitReason.Shutdown(PASSIVATED))) {
      AgentLine.print(PASSIVATED);
    }
  }
}
