package io.roster.junit.stored;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Workers that only have a state, as in every release. The fixtures contain these records, so only
 * append to them.
 */
public final class Samples implements RosterModule {

  public static final WorkerType<Sample, Message, String> RECORDS =
      WorkerType.perId("sample", InRecord.class, _ -> new InRecord("none"));
  public static final WorkerType<List<Long>, Message, String> LISTS =
      WorkerType.perId("list", InList.class, _ -> new InList());
  public static final WorkerType<Sample, Message, Title> DECLARED =
      WorkerType.of("office", InRecord.class, Title.class, (_, it) -> new InRecord(it.text()));

  /** The arguments of a declared worker. */
  public record Title(String text) {}

  public enum Color {
    RED,
    GREEN
  }

  public sealed interface Shape {}

  public record Dot() implements Shape {}

  public record Circle(double radius) implements Shape {}

  /** A state with components of many types. */
  public record Sample(
      String title,
      long number,
      boolean isSet,
      Color color,
      Shape shape,
      Optional<Instant> time,
      Duration span,
      List<String> list,
      Set<Integer> set,
      Map<String, Long> map) {

    public static Sample of(String title, long number) {
      return new Sample(
          title,
          number,
          true,
          Color.GREEN,
          new Circle(1.5),
          Optional.of(Instant.ofEpochSecond(1_000_000_000, 7)),
          Duration.ofMillis(-1_500),
          List.of("Zoë", "", "東京"),
          Set.of(-1, 300),
          Map.of("max", Long.MAX_VALUE, "zero", 0L));
    }
  }

  public sealed interface Message {}

  public record Put(long number, ReplyTo<Boolean> reply) implements Message {}

  public record GetSample(ReplyTo<Sample> reply) implements Message {}

  public record GetText(ReplyTo<String> reply) implements Message {}

  /** A node with only this module stores ids of types that it does not know. */
  public static RosterModule onlyDeclared() {
    return context -> context.message("samples", Message.class).worker(DECLARED);
  }

  @Override
  public void install(ModuleContext context) {
    context.message("samples", Message.class).worker(DECLARED).worker(RECORDS).worker(LISTS);
  }

  private record InRecord(String title) implements Worker<Sample, Message> {
    @Override
    public Sample initialState() {
      return Sample.of(title, 0);
    }

    @Override
    public Next<Sample> handle(Message message, Sample state) {
      switch (message) {
        case Put(long number, var reply) -> {
          reply.reply(true);
          return Next.proceed(Sample.of(title, number));
        }
        case GetSample(var reply) -> reply.reply(state);
        case GetText(var reply) -> reply.reply(title);
      }
      return Next.proceed(state);
    }
  }

  private record InList() implements Worker<List<Long>, Message> {
    @Override
    public List<Long> initialState() {
      return List.of();
    }

    @Override
    public Next<List<Long>> handle(Message message, List<Long> state) {
      switch (message) {
        case Put(long number, var reply) -> {
          reply.reply(true);
          return Next.proceed(List.of(number, -number));
        }
        case GetSample _ -> throw new IllegalArgumentException("expected GetText");
        case GetText(var reply) -> reply.reply(state.toString());
      }
      return Next.proceed(state);
    }
  }
}
