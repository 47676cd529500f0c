package io.roster.bench.store;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;

/** A worker that publishes the due time of its timer. That happens after the tick is stored. */
record AlarmClock(WorkerContext context) implements Worker<Long, AlarmClock.Message> {
  static final String TOPIC = "bench-alarms";
  static final WorkerType<Long, Message, String> TYPE =
      WorkerType.perId("alarm", AlarmClock.class, AlarmClock::new)
          .withIdleTimeout(Duration.ofSeconds(1));

  private static final String KEY = "alarm";

  sealed interface Message {}

  /** The reply is the due time. Zero sets no timer. */
  record SetAlarm(long dueMillis, ReplyTo<Long> replyTo) implements Message {}

  /** The reply tells whether there was a timer. */
  record Cancel(ReplyTo<Boolean> replyTo) implements Message {}

  record Ring() implements Message {}

  @Override
  public Long initialState() {
    return 0L;
  }

  @Override
  public Next<Long> handle(Message message, Long handled) {
    switch (message) {
      case SetAlarm(long dueMillis, var replyTo) -> {
        if (dueMillis != 0) {
          context.schedule(KEY, Instant.ofEpochMilli(dueMillis), new Ring());
        }
        replyTo.reply(dueMillis);
      }
      case Cancel(var replyTo) -> replyTo.reply(context.cancel(KEY));
      case Ring() -> context.publish(TOPIC, context.dueTime().orElseThrow().toEpochMilli());
    }
    return Next.proceed(handled + 1);
  }
}
