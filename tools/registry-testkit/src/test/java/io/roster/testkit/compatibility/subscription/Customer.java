package io.roster.testkit.compatibility.subscription;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.JobType;
import io.roster.worker.MissedTicks;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.atomic.AtomicInteger;

/** A worker with a view, calendar timers and jobs. */
public record Customer(WorkerContext worker) implements Worker<Customer.Totals, Customer.Message> {

  static final Duration DEADLINE = Duration.ofMinutes(2);

  /** While this system property is true, each attempt of a {@link #CHARGE} fails. */
  static final String CLOSED = "payments.closed";

  static final AtomicInteger FAILED_CHARGES = new AtomicInteger();

  public static final WorkerType<Totals, Message, String> TYPE =
      WorkerType.perId("customer", Customer.class, Customer::new)
          .withExactlyOnce(Duration.ofDays(1))
          .withView(Totals.class, totals -> totals);

  private static final JobType<Long, Pay> CHARGE =
      JobType.of("charge", Long.class, Pay.class, (_, it) -> charge(it), (_, _) -> new Pay(0))
          .withRetries(1_000, Duration.ofMillis(20));

  /** It waits for a node with its role. */
  private static final JobType<Long, Pay> REFUND =
      JobType.of("refund", Long.class, Pay.class, (_, it) -> new Pay(-it), (_, _) -> new Pay(0))
          .withRole("refunds");

  /** Installs the worker and its jobs. */
  public static final class Types implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.message("billing", Message.class).worker(TYPE).job(CHARGE).job(REFUND);
    }
  }

  public record Totals(long paid) {}

  public sealed interface Message {}

  /** Runs {@code action}, and replies with the sum paid. */
  public record Ask(Message action, ReplyTo<Long> reply) implements Message {}

  public record Pay(long cents) implements Message {}

  public record Charge(long cents) implements Message {}

  public record Refund(long cents) implements Message {}

  /** Pays a cent at each tick of a calendar timer. */
  public record Subscribe(String cron, String zone) implements Message {}

  /** Pays a cent each day, but not for missed days. */
  public record Daily(Instant first) implements Message {}

  public static long ask(WorkerRef<Message> customer, Message action) {
    return customer.<Long>call(reply -> new Ask(action, reply), DEADLINE).orElseThrow();
  }

  private static Pay charge(long cents) {
    if (Boolean.getBoolean(CLOSED)) {
      FAILED_CHARGES.incrementAndGet();
      throw new IllegalStateException("closed");
    }
    return new Pay(cents);
  }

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
      case Charge(long cents) -> worker.startJob(CHARGE, cents);
      case Refund(long cents) -> worker.startJob(REFUND, cents);
      case Subscribe(var cron, var zone) ->
          worker.scheduleCron("bill", cron, ZoneId.of(zone), MissedTicks.ALL, new Pay(1));
      case Daily(var first) ->
          worker.scheduleEvery("bill", first, Duration.ofDays(1), MissedTicks.LATEST, new Pay(1));
    }
    return paid;
  }
}
