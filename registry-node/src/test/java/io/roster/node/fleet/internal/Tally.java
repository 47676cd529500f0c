package io.roster.node.fleet.internal;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects distinct numbers. */
final class Tally implements GenServer<Tally.State, Tally.Message> {

  record State(List<Long> numbers) {}

  sealed interface Message {}

  /** Replies with the new count. */
  record Add(long number, ReplyTo<Integer> replyTo) implements Message {}

  record Numbers(ReplyTo<List<Long>> replyTo) implements Message {}

  record Crash() implements Message {}

  record Finish() implements Message {}

  private final String args;

  Tally(String args) {
    this.args = args;
  }

  static WorkerType<State, Message, String> type() {
    return type("tally").withMerge(Tally::merge);
  }

  static WorkerType<State, Message, String> type(String alias) {
    return WorkerType.of(alias, Tally.class, String.class, (_, args) -> new Tally(args));
  }

  static State merge(State winner, State loser) {
    return new State(
        Stream.concat(winner.numbers().stream(), loser.numbers().stream())
            .distinct()
            .sorted()
            .toList());
  }

  @Override
  public Init<State> init(ProcessContext self) {
    return switch (args) {
      case "ignore" -> Init.ignore();
      case "refuse" -> Init.stop(new ExitReason.Crashed("no such table"));
      case "throw" -> throw new IllegalStateException("init is broken");
      default -> Init.ok(new State(List.of()));
    };
  }

  @Override
  public Next<State> handle(Message message, State state) {
    return switch (message) {
      case Add(long number, ReplyTo<Integer> replyTo) -> {
        var next = state;
        if (!state.numbers().contains(number)) {
          var more = new ArrayList<>(state.numbers());
          more.add(number);
          next = new State(List.copyOf(more));
        }
        replyTo.reply(next.numbers().size());
        yield Next.proceed(next);
      }
      case Numbers(ReplyTo<List<Long>> replyTo) -> {
        replyTo.reply(state.numbers());
        yield Next.proceed(state);
      }
      case Crash() -> throw new IllegalStateException("asked to crash");
      case Finish() -> Next.stop(ExitReason.normal(), state);
    };
  }
}
