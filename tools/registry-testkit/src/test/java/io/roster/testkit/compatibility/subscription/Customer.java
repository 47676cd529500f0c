package io.roster.testkit.compatibility.subscription;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.JobType;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;

/** A worker with a view. Its job type gives the node the metrics of jobs. */
public record Customer(WorkerContext worker) implements Worker<Customer.Totals, Customer.Message> {

  static final Duration DEADLINE = Duration.ofMinutes(2);

  public static final WorkerType<Totals, Message, String> TYPE =
      WorkerType.perId("customer", Customer.class, Customer::new)
          .withExactlyOnce(Duration.ofDays(1))
          .withView(Totals.class, totals -> totals);

  private static final JobType<Long, Pay> CHARGE =
      JobType.of("charge", Long.class, Pay.class, (_, it) -> new Pay(it), (_, _) -> new Pay(0));

  /** Installs the worker and its job. */
  public static final class Types implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.message("billing", Message.class).worker(TYPE).job(CHARGE);
    }
  }

  public record Totals(long paid) {}

  public sealed interface Message {}

  /** Runs {@code action}, and replies with the sum paid. */
  public record Ask(Message action, ReplyTo<Long> reply) implements Message {}

  public record Pay(long cents) implements Message {}

  @Override
  public Totals initialState() {
    return new Totals(0);
  }

  @Override
  public Next<Totals> handle(Message message, Totals totals) {
    return Next.proceed(new Totals(apply(message, totals.paid())));
  }

  private long apply(Message message, long before) {
    long paid = before;
    switch (message) {
      case Ask(var action, var reply) -> {
        paid = apply(action, paid);
        reply.reply(paid);
      }
      case Pay(long cents) -> paid += cents;
    }
    return paid;
  }
}
