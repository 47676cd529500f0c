package io.roster.testkit.compatibility.bank;

import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A worker that uses all that can be stored beside a state. */
public record Account(WorkerContext worker, String owner)
    implements Worker<Account.Balance, Account.Message> {

  static final Duration DEADLINE = Duration.ofMinutes(2);

  /** While this system property is true, a {@link Fee} fails and a {@link Transfer} is put off. */
  static final String CLOSED = "bank.closed";

  static final WorkerType<Balance, Message, String> TYPE =
      WorkerType.perId("account", Account.class, it -> new Account(it, it.id()))
          .withExactlyOnce(Duration.ofDays(1))
          .withRetries(1, Duration.ofHours(1))
          .withTags(balance -> balance.cents() >= 100 ? List.of("rich") : List.of());

  /** What is sent to it stays in the outbox while no node has its role. */
  static final WorkerType<Balance, Message, String> VAULT =
      WorkerType.perId("vault", Account.class, it -> new Account(it, it.id())).withRole("vault");

  static final WorkerType<Balance, Message, String> DECLARED =
      WorkerType.of("office", Account.class, String.class, Account::new).withExactlyOnce();

  private static final Duration SOON = Duration.ofMillis(200);

  /** Installs the three types. */
  public static final class Types implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.message("bank", Message.class).worker(TYPE).worker(VAULT).worker(DECLARED);
    }
  }

  public record Balance(long cents) {}

  public sealed interface Message {}

  /** Runs {@code action}, and replies with the owner and the balance. */
  public record Ask(Message action, ReplyTo<String> reply) implements Message {}

  public record Credit(long cents) implements Message {}

  public record Fee(long cents) implements Message {}

  public record Transfer(String to, long cents) implements Message {}

  public record Save(long cents) implements Message {}

  public record Soon(String key, Message action) implements Message {}

  public record Daily(Instant first, Message action) implements Message {}

  static String ask(WorkerRef<Message> account, Message action) {
    return account.<String>call(reply -> new Ask(action, reply), DEADLINE).orElseThrow();
  }

  /** Returns the first reply that differs from {@code before}. */
  static String awaitChange(WorkerRef<Message> account, String before) {
    return await(account.name())
        .atMost(DEADLINE)
        .pollInterval(SOON.multipliedBy(2))
        .until(() -> ask(account, new Credit(0)), it -> !it.equals(before));
  }

  @Override
  public Balance initialState() {
    return new Balance(0);
  }

  @Override
  public Next<Balance> handle(Message message, Balance balance) {
    return Next.proceed(new Balance(apply(message, balance.cents())));
  }

  private long apply(Message message, long before) {
    long balance = before;
    switch (message) {
      case Ask(var action, var reply) -> {
        balance = apply(action, balance);
        reply.reply(owner + " " + balance);
      }
      case Credit(long cents) -> balance += cents;
      case Fee _ when Boolean.getBoolean(CLOSED) -> throw new IllegalStateException("closed");
      case Fee(long cents) -> balance -= cents;
      case Transfer _ when Boolean.getBoolean(CLOSED) -> worker.schedule("later", SOON, message);
      case Transfer(var to, long cents) -> {
        worker.send(TYPE, to, new Credit(cents));
        balance -= cents;
      }
      case Save(long cents) -> {
        worker.send(VAULT, "main", new Credit(cents));
        balance -= cents;
      }
      case Soon(var key, var action) -> worker.schedule(key, SOON, action);
      case Daily(var first, var action) ->
          worker.scheduleEvery("daily", first, Duration.ofDays(1), action);
    }
    return balance;
  }
}
