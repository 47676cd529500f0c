package io.roster.testkit.shards;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.testkit.shards.SimBankCall.Kind;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import java.time.Instant;

/** The user's code of an account. Its state is the balance. */
final class SimAccount implements Worker<Long, SimAccount.Message> {
  static final String THROWN = "the handler has thrown";

  private static final long PERIOD_MILLIS = 300;

  sealed interface Message {}

  /** What the user wants. Two calls with a key may carry the same. */
  record Order(Kind kind, int from, int to, long amount, String key) implements Message {}

  /** The reply. {@code call} is the one whose handler has run. */
  record Outcome(int call, boolean isApplied) implements Message {}

  record Credit(long id, int from, int to, long amount) implements Message {}

  record Deferred(int call, Order order, Alias caller) implements Message {}

  record Tick(String key, Order order, long lastMillis) implements Message {}

  static final class ScriptedFailure extends RuntimeException {
    ScriptedFailure() {
      super(THROWN, null, false, false);
    }
  }

  private final SimProcess process;
  private final MailSim bank;
  private final BankAudit audit;
  private final StepJournal facts;
  private final int id;

  SimAccount(WorkerContext context) {
    process = context.provided(SimProcess.class);
    bank = process.node.world.bank();
    audit = bank.audit;
    facts = process.journal;
    id = MailSim.ACCOUNTS.indexOf(process.activation.name());
  }

  @Override
  public Long initialState() {
    return 0L;
  }

  @Override
  public Next<Long> handle(Message message, Long balance) throws CodecException {
    long next = apply(message, balance);
    // Timers do not throw, so that the audit knows each tick that is to come.
    boolean isPoison = message instanceof Credit credit && credit.id % 11 == 0 && !bank.isCalm();
    boolean mayThrow = message instanceof Credit || message instanceof Order;
    if (isPoison || (mayThrow && bank.has(MailSim.Fault.THROWS))) {
      throw new ScriptedFailure();
    }
    return message instanceof Order order && order.kind == Kind.CLOSE
        ? Next.stop(ExitReason.normal(), next)
        : Next.proceed(next);
  }

  private long apply(Message message, long balance) throws CodecException {
    long due = mailbox().dueTime().map(Instant::toEpochMilli).orElse(0L);
    BankAudit.expect(due <= process.node.wallMillis(), "no early timer", message);
    Object wrapper = ((Signal.Message) requireNonNull(process.handlers.current())).body();
    return switch (message) {
      case Order order -> execute(order, (OnceCall) wrapper, balance);
      case Credit(long credit, int from, _, long amount) -> {
        facts.add(
            wrapper instanceof MailMessage.Post
                ? () -> audit.onArrived(from, id, credit)
                : () -> audit.onRetried(credit));
        yield balance + amount;
      }
      case Deferred(int call, Order order, Alias caller) -> {
        facts.add(() -> audit.onFired(id, "call " + call, due));
        reply(caller, new Outcome(call, true));
        yield pay(order.to, order.amount, balance);
      }
      case Tick(String key, Order order, long last) -> {
        facts.add(() -> audit.onFired(id, key, due));
        if (due >= last) {
          var _ = mailbox().timers().cancel(key);
        } else {
          facts.add(() -> audit.onRepeated(id, key, due, PERIOD_MILLIS));
        }
        yield pay(order.to, order.amount, balance);
      }
      case Outcome _ -> throw new AssertionError("expected a request, got: " + message);
    };
  }

  private long execute(Order order, OnceCall call, long balance) throws CodecException {
    int number = (int) call.number();
    Alias caller = call.replyTo().alias();
    long due = process.node.wallMillis() + bank.random.nextInt(500);
    long next = balance;
    switch (order.kind) {
      case DEPOSIT -> next += order.amount;
      case PAY -> next = pay(order.to, order.amount, balance);
      case PAY_LATER -> schedule("call " + number, due, 0, new Deferred(number, order, caller));
      case STANDING -> {
        String key = "to " + order.to;
        schedule(key, due, PERIOD_MILLIS, new Tick(key, order, due + 2 * PERIOD_MILLIS));
      }
      case CLOSE -> {
        next = pay(0, balance, balance);
        facts.add(() -> audit.onDeleted(id));
      }
    }
    boolean isApplied = order.kind != Kind.PAY || next != balance;
    if (isApplied) {
      long millis = bank.millis();
      facts.add(() -> audit.onApplied(number, order.key, millis));
    }
    if (order.kind != Kind.PAY_LATER) {
      reply(caller, new Outcome(number, isApplied));
    }
    return next;
  }

  /** Returns the new balance. */
  private long pay(int to, long amount, long balance) throws CodecException {
    if (amount == 0 || balance < amount) {
      return balance;
    }
    var credit = new Credit(bank.nextId(), id, to, amount);
    mailbox()
        .step()
        .enqueue(new Addressee(MailSim.ACCOUNTS.get(to).value(), ""), SimPorts.CODEC.pack(credit));
    facts.add(() -> audit.onSent(id, to, credit.id));
    return balance - amount;
  }

  private void schedule(String key, long dueMillis, long periodMillis, Message message)
      throws CodecException {
    mailbox().timers().schedule(key, dueMillis, periodMillis, SimPorts.CODEC.pack(message));
    facts.add(() -> audit.onScheduled(id, key, dueMillis, periodMillis));
  }

  private void reply(Alias to, Outcome outcome) {
    mailbox().onReply(to, outcome);
    process.output(() -> bank.answer(to, outcome));
  }

  private DurableMailbox mailbox() {
    return process.handlers.mailbox();
  }
}
