package io.roster.testkit.overload;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Every role in the overload drill. Its state counts the items and the work that it has handled.
 */
public final class LoadWorker implements Worker<LoadWorker.State, LoadWorker.Message> {
  public static final WorkerType<State, Message, String> TYPE =
      WorkerType.perId("drill.load", LoadWorker.class, LoadWorker::new);
  public static final WorkerType<State, Message, String> KEYED =
      WorkerType.perId("drill.keyed-load", LoadWorker.class, LoadWorker::new).withExactlyOnce();

  /** The id that subscribes to the topic of the same name. */
  public static final String TOPIC = "subscriber";

  private static final Duration SLOW = Duration.ofMillis(50);

  /** The ballast only makes the state large. */
  public record State(long handled, Item ballast) {}

  /** What the drill and the workers send. */
  public sealed interface Message {}

  /** Is handled slowly while the {@linkplain OverloadModule brake} is on. */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  public record Item(byte[] payload) implements Message {
    /** The bytes are random, so that no store compresses them. */
    public static Item of(int bytes) {
      var payload = new byte[bytes];
      ThreadLocalRandom.current().nextBytes(payload);
      return new Item(payload);
    }
  }

  /** Takes some time, and replaces the ballast. */
  public record Work(int millis, int stateBytes, ReplyTo<Boolean> reply) implements Message {}

  /** Sends items reliably. */
  public record Send(String to, int items, int bytes, ReplyTo<Boolean> reply) implements Message {}

  /** Publishes one item. */
  public record Publish(int bytes, ReplyTo<Boolean> reply) implements Message {}

  /** Sets timers that do not fire during the drill. */
  public record Schedule(int timers, ReplyTo<Boolean> reply) implements Message {}

  /** Changes nothing. */
  public record Read(ReplyTo<Status> reply) implements Message {}

  /** The count of a worker, and its node. */
  public record Status(long handled, String node) {}

  private final WorkerContext worker;

  private LoadWorker(WorkerContext worker) {
    this.worker = worker;
  }

  @Override
  public State initialState() {
    return new State(0, Item.of(0));
  }

  @Override
  public void onStart(WorkerContext context, State state) {
    if (context.id().equals(TOPIC)) {
      context.subscribe(TOPIC);
    }
  }

  @Override
  public Next<State> handle(Message message, State state) {
    switch (message) {
      case Item _ -> {
        if (OverloadModule.isBraking()) {
          Uninterruptibles.sleepUninterruptibly(SLOW);
        }
        return Next.proceed(new State(state.handled() + 1, state.ballast()));
      }
      case Work(int millis, int stateBytes, var reply) -> {
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(millis));
        reply.reply(true);
        return Next.proceed(new State(state.handled() + 1, Item.of(stateBytes)));
      }
      case Send(var to, int items, int bytes, var reply) -> {
        IntStream.range(0, items).forEach(_ -> worker.send(TYPE, to, Item.of(bytes)));
        reply.reply(true);
      }
      case Publish(int bytes, var reply) -> {
        worker.publish(TOPIC, Item.of(bytes));
        reply.reply(true);
      }
      case Schedule(int timers, var reply) -> {
        IntStream.range(0, timers)
            .forEach(i -> worker.schedule("t" + i, Duration.ofDays(1), Item.of(0)));
        reply.reply(true);
      }
      case Read(var reply) -> reply.reply(new Status(state.handled(), worker.node().value()));
    }
    return Next.proceed(state);
  }
}
