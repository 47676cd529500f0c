package io.roster.junit;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.stream.Stream;

/** Records numbers in the order of their arrival. */
record Journal(WorkerContext context) implements Worker<List<Integer>, Journal.Message> {

  static final WorkerType<List<Integer>, Message, String> DECLARED = declared("declared");

  sealed interface Message {}

  record Add(int number, ReplyTo<Integer> reply) implements Message {}

  record AddAll(List<Integer> numbers, ReplyTo<Integer> reply) implements Message {}

  record Note(int number) implements Message {}

  record Read(ReplyTo<List<Integer>> reply) implements Message {}

  /** Gets no reply. */
  record Ignore(ReplyTo<Integer> reply) implements Message {}

  /** Adds the number to the declared journal {@code to}, and its reply to this journal. */
  record Relay(String to, int number) implements Message {}

  static WorkerType<List<Integer>, Message, String> declared(String alias) {
    return WorkerType.of(alias, Journal.class, String.class, (worker, _) -> new Journal(worker));
  }

  @Override
  public List<Integer> initialState() {
    return List.of();
  }

  @Override
  public Next<List<Integer>> handle(Message message, List<Integer> numbers) {
    List<Integer> added = List.of();
    switch (message) {
      case Add(int number, ReplyTo<Integer> reply) -> {
        added = List.of(number);
        reply.reply(number);
      }
      case AddAll(List<Integer> more, ReplyTo<Integer> reply) -> {
        added = more;
        reply.reply(more.size());
      }
      case Note(int number) -> added = List.of(number);
      case Read(ReplyTo<List<Integer>> reply) -> reply.reply(numbers);
      case Ignore _ -> {}
      case Relay(String to, int number) -> {
        var self = context.worker(DECLARED, context.id());
        var _ =
            context
                .worker(DECLARED, to)
                .<Integer>callAsync(reply -> new Add(number, reply), WorkerRefContract.TIMEOUT)
                .thenAccept(reply -> self.cast(new Note(reply.orElseThrow())));
      }
    }
    return Next.proceed(Stream.concat(numbers.stream(), added.stream()).toList());
  }
}
