package io.roster.bench.growth;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.JobType;
import io.roster.worker.ModuleContext;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A worker that counts, and has a message for each feature of workers. */
record GrowthWorker(WorkerContext context)
    implements Worker<GrowthWorker.Count, GrowthWorker.Message> {
  static final String TAG = "counted";

  static final WorkerType<Count, Message, String> TYPE =
      WorkerType.perId("counter", GrowthWorker.class, GrowthWorker::new)
          .withExactlyOnce()
          .withRetries(1, Duration.ofMillis(1))
          .withTags(_ -> List.of(TAG))
          .withTopics(count -> count.topic().stream().toList())
          .withView(Count.class, count -> count);

  static final WorkerType<Count, Message, String> DECLARED =
      WorkerType.of("declared", GrowthWorker.class, String.class, (it, _) -> new GrowthWorker(it));

  private static final JobType<String, Message> JOB =
      JobType.of("tick", String.class, Message.class, (_, _) -> new Tick(), (_, _) -> new Tick());

  record Count(int value, Optional<String> topic) {}

  sealed interface Message {}

  record Add(int amount, ReplyTo<Integer> reply) implements Message {}

  record Tick() implements Message {}

  record SendTicks(List<String> ids) implements Message {}

  record SendPoison(List<String> ids) implements Message {}

  record Poison() implements Message {}

  record Schedule(String key, Duration delay, ReplyTo<Integer> reply) implements Message {}

  record Cancel(String key, ReplyTo<Boolean> reply) implements Message {}

  record StartJob(String input, ReplyTo<String> reply) implements Message {}

  record Subscribe(String topic, ReplyTo<Integer> reply) implements Message {}

  static void install(ModuleContext module) {
    module.message("counter", Message.class).worker(TYPE).worker(DECLARED).job(JOB);
  }

  @Override
  public Count initialState() {
    return new Count(0, Optional.empty());
  }

  @Override
  public Next<Count> handle(Message message, Count count) {
    int value = count.value();
    Optional<String> topic = count.topic();
    switch (message) {
      case Add(int amount, var reply) -> {
        value += amount;
        reply.reply(value);
      }
      case Tick() -> value++;
      case SendTicks(var ids) -> ids.forEach(id -> context.send(TYPE, id, new Tick()));
      case SendPoison(var ids) -> ids.forEach(id -> context.send(TYPE, id, new Poison()));
      case Poison() -> throw new IllegalStateException("meant to become a dead letter");
      case Schedule(var key, var delay, var reply) -> {
        context.schedule(key, delay, new Tick());
        reply.reply(value);
      }
      case Cancel(var key, var reply) -> reply.reply(context.cancel(key));
      case StartJob(var input, var reply) -> reply.reply(context.startJob(JOB, input));
      case Subscribe(var wanted, var reply) -> {
        topic = Optional.of(wanted);
        reply.reply(value);
      }
    }
    return Next.proceed(new Count(value, topic));
  }
}
