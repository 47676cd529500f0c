package io.roster.testkit.journal;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ReplyCache;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A worker that stores numbers. A retried write gets the first reply and is applied once. */
public final class Journal implements GenServer<Journal.State, Journal.Message> {

  /** A request that timed out can arrive seconds later, after many others from its writer. */
  private static final int REPLIES_MAX = 100;

  public sealed interface Message {}

  /** Numbers start at one. The reply counts the writer's earlier numbers that are missing. */
  public record Write(String writer, long number, ReplyTo<Long> replyTo) implements Message {}

  public record Read(ReplyTo<Contents> replyTo) implements Message {}

  public record Contents(Map<String, Entries> byWriter) {

    public Contents {
      byWriter = Map.copyOf(byWriter);
    }

    private Entries of(String writer) {
      return byWriter.getOrDefault(writer, Entries.NONE);
    }

    private Contents with(String writer, Entries entries) {
      var changed = new HashMap<>(byWriter);
      changed.put(writer, entries);
      return new Contents(changed);
    }

    private Contents merge(Contents other) {
      var merged = new HashMap<>(byWriter);
      other.byWriter.forEach((writer, entries) -> merged.merge(writer, entries, Entries::merge));
      return new Contents(merged);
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
    return Init.ok(new State(new Contents(Map.of()), Map.of()));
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
    var before = replies.find(requestId);
    if (before.isPresent()) {
      write.replyTo().reply(before.get());
      return state;
    }
    var entries = state.contents().of(writer).with(write.number());
    long missing = entries.missing(write.number());
    write.replyTo().reply(missing);
    var changed = new HashMap<>(state.replies());
    changed.put(writer, replies.with(requestId, missing));
    return new State(state.contents().with(writer, entries), changed);
  }
}
