package io.roster.junit.stored;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.worker.MissedTicks;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * A worker that uses all that can be stored beside a state, and writes a line for each event. The
 * fixtures contain these records, so only append to them.
 *
 * @param isRecording whether a {@link Flaky} message fails
 */
public record Diary(WorkerContext worker, boolean isRecording)
    implements Worker<Diary.Lines, Diary.Message> {

  public static final Duration DEADLINE = Duration.ofMinutes(2);

  /** Work that needs this role stays stored, because the recording nodes lack it. */
  public static final String READER = "reader";

  /** Only the first recording node and the readers have this role. */
  public static final String TICKER = "ticker";

  /** Gets a permit for each attempt to handle a {@link Broken}. */
  static final Semaphore BROKEN = new Semaphore(0);

  static final Duration HOUR = Duration.ofHours(1);
  static final Duration DAY = Duration.ofDays(1);

  /** A line that begins with # is a tag, and one that begins with @ is a topic. */
  public static final WorkerType<Lines, Message, String> TYPE =
      type("diary")
          .withExactlyOnce(Duration.ofDays(30))
          .withStrictKeys()
          .withView(Summary.class, it -> new Summary(it.lines().size()))
          .withRetries(1, HOUR)
          .withTags(it -> it.after("#"))
          .withTopics(it -> it.after("@"));

  public static final WorkerType<Lines, Message, String> LATE = type("late").withRole(READER);
  public static final WorkerType<Lines, Message, String> TICKING = type("ticking").withRole(TICKER);
  public static final WorkerType<Lines, Message, String> PATIENT =
      type("patient").withRetries(2, HOUR);
  public static final WorkerType<Lines, Message, String> EXPIRING =
      type("expiring").withExpiry(DAY);

  /** Recorded with version 2. */
  public static final WorkerType<Lines, Message, String> VERSIONED =
      type("versioned")
          .withVersion(3)
          .withMigration(2, Lines.class, it -> it.plus("migrated from 2"));

  public record Lines(List<String> lines) {
    Lines plus(String line) {
      var next = new ArrayList<>(lines);
      next.add(line);
      return new Lines(List.copyOf(next));
    }

    List<String> after(String start) {
      return lines.stream().filter(it -> it.startsWith(start)).map(it -> it.substring(1)).toList();
    }
  }

  public record Summary(int count) {}

  public sealed interface Message {}

  public record Read(ReplyTo<Lines> reply) implements Message {}

  /** Runs the action, and replies with the number of lines. */
  public record Ask(Message action, ReplyTo<Integer> reply) implements Message {}

  /** A timer's line also has its due time. */
  public record Write(String line) implements Message {}

  public record Flaky(String line) implements Message {}

  public record Broken() implements Message {}

  public record Delete() implements Message {}

  public record ToLate(String id, Message message) implements Message {}

  public record ToPatient(String id, Message message) implements Message {}

  public record Once(String key, Instant time, Message message) implements Message {}

  public record Daily(Instant first) implements Message {}

  public record LatestDaily(Instant first) implements Message {}

  public record Calendar(String cron, String zone) implements Message {}

  public record StartJob(String type) implements Message {}

  private static WorkerType<Lines, Message, String> type(String alias) {
    return WorkerType.perId(
        alias, Diary.class, it -> new Diary(it, it.provided(Mode.class) == Mode.RECORDING));
  }

  /** Whether a node writes the fixtures or reads them. */
  public enum Mode {
    RECORDING,
    READING
  }

  public static RosterModule module(Mode mode) {
    return context -> {
      context.provide(Mode.class, mode);
      context.message("diary", Message.class);
      List.of(TYPE, LATE, TICKING, PATIENT, EXPIRING).forEach(context::worker);
      context.worker(mode == Mode.READING ? VERSIONED : type("versioned").withVersion(2));
    };
  }

  public static int ask(WorkerRef<Message> diary, Message action) {
    return diary.<Integer>call(reply -> new Ask(action, reply), DEADLINE).orElseThrow();
  }

  public static List<String> read(WorkerRef<Message> diary) {
    return diary.<Lines>call(Read::new, DEADLINE).orElseThrow().lines();
  }

  @Override
  public Lines initialState() {
    return new Lines(List.of());
  }

  @Override
  public Next<Lines> handle(Message message, Lines lines) {
    return message instanceof Delete
        ? Next.stop(ExitReason.normal(), lines)
        : Next.proceed(apply(message, lines));
  }

  private Lines apply(Message message, Lines lines) {
    switch (message) {
      case Read(var reply) -> reply.reply(lines);
      case Ask(var action, var reply) -> {
        Lines next = apply(action, lines);
        reply.reply(next.lines().size());
        return next;
      }
      case Write(String line) -> {
        return lines.plus(line + worker.dueTime().map(it -> " at " + it).orElse(""));
      }
      case Flaky(String line) when !isRecording -> {
        return lines.plus(line);
      }
      case Broken() -> {
        BROKEN.release();
        throw new IllegalStateException("it always fails");
      }
      case Flaky _, Delete _ -> throw new IllegalStateException("cannot handle it");
      case ToLate(var id, var sent) -> worker.send(LATE, id, sent);
      case ToPatient(var id, var sent) -> worker.send(PATIENT, id, sent);
      case Once(var key, var time, var due) -> worker.schedule(key, time, due);
      case Daily(var first) -> worker.scheduleEvery("daily", first, DAY, new Write("daily"));
      case LatestDaily(var first) ->
          worker.scheduleEvery("latest", first, DAY, MissedTicks.LATEST, new Write("latest"));
      case Calendar(var cron, var zone) ->
          worker.scheduleCron("cron", cron, ZoneId.of(zone), MissedTicks.ALL, new Write("cron"));
      case StartJob(String type) -> {
        return lines.plus("started " + DiaryJobs.start(worker, type));
      }
    }
    return lines;
  }
}
