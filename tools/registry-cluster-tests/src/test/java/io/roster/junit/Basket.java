package io.roster.junit;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A set of items that can be emptied after a delay. */
final class Basket implements Worker<Basket.State, Basket.Message> {

  static final WorkerType<State, Message, String> TYPE =
      WorkerType.perId("basket", Basket.class, _ -> new Basket()).withMerge(State::union);

  record State(Set<String> items) {
    State union(State other) {
      var all = new TreeSet<>(items);
      all.addAll(other.items);
      return new State(all);
    }
  }

  sealed interface Message {}

  record Add(String item, ReplyTo<Integer> replyTo) implements Message {}

  record Read(ReplyTo<State> replyTo) implements Message {}

  record EmptyAfter(long seconds) implements Message {}

  record Empty() implements Message {}

  record Fail() implements Message {}

  private @Nullable ProcessContext self;

  @Override
  public State initialState() {
    return new State(Set.of());
  }

  @Override
  public Init<State> init(ProcessContext self) {
    this.self = self;
    return Init.ok(initialState());
  }

  @Override
  public Next<State> handle(Message message, State state) {
    return switch (message) {
      case Add(String item, ReplyTo<Integer> replyTo) -> {
        State next = state.union(new State(Set.of(item)));
        replyTo.reply(next.items.size());
        yield Next.proceed(next);
      }
      case Read(ReplyTo<State> replyTo) -> {
        replyTo.reply(state);
        yield Next.proceed(state);
      }
      case EmptyAfter(long seconds) -> {
        if (self != null) {
          var _ = self.sendAfter(Duration.ofSeconds(seconds), self.pid(), new Empty());
        }
        yield Next.proceed(state);
      }
      case Empty() -> Next.proceed(initialState());
      case Fail() -> throw new IllegalStateException("a failure for the test");
    };
  }
}
