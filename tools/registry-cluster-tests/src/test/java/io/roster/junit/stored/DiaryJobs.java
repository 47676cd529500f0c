package io.roster.junit.stored;

import static io.roster.junit.stored.Diary.HOUR;
import static io.roster.junit.stored.Diary.READER;

import io.roster.junit.stored.Diary.Write;
import io.roster.worker.JobType;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerContext;
import java.util.List;
import java.util.concurrent.Callable;

/** The jobs of a {@link Diary}. Each result tells the input, the attempt and the job's key. */
public final class DiaryJobs {

  private static final Callable<?> NOTHING = () -> true;

  public record Input(long cents, long number) {}

  /** A node with this class cannot read an {@link Input}. */
  public record ChangedInput(long cents, long fee, long number) {}

  private DiaryJobs() {}

  /** For a node on which all jobs succeed, except for the one that ends with its worker. */
  public static RosterModule reading() {
    return module(NOTHING, NOTHING, Input.class);
  }

  /** {@code begun} and {@code failed} are the work of the jobs with those names. */
  static RosterModule module(Callable<?> begun, Callable<?> failed, Class<?> unreadable) {
    return context ->
        List.<JobType<?, ?>>of(
                type("begun", Input.class, begun),
                type("failed", Input.class, failed),
                type("waiting", Input.class, NOTHING),
                type("bound", Input.class, DiaryJobs::fail),
                type("unreadable", unreadable, NOTHING))
            .forEach(context::job);
  }

  static boolean fail() {
    throw new IllegalStateException("this attempt fails");
  }

  static String start(WorkerContext worker, String name) {
    return worker.startJob(type(name, Input.class, NOTHING), new Input(1, 2));
  }

  private static <I> JobType<I, Write> type(String name, Class<I> input, Callable<?> work) {
    JobType<I, Write> type =
        JobType.of(
            name,
            input,
            Write.class,
            (job, it) -> {
              var _ = work.call();
              return new Write("%s in attempt %d of %s".formatted(it, job.attempt(), job.key()));
            },
            (_, reason) -> new Write(reason));
    return switch (name) {
      case "begun" -> type.withTimeout(HOUR);
      case "failed" -> type.withRetries(5, HOUR);
      case "bound" -> type.withRetries(1_000, HOUR).withCancelOnDelete();
      default -> input == Input.class ? type.withRole(READER) : type;
    };
  }
}
