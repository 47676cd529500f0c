package io.roster.testkit.bank;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;

/** An account that may be overdrawn. It applies every message that it gets. */
record BankAccount(WorkerContext context) implements Worker<AccountBook, BankAccount.Message> {
  static final WorkerType<AccountBook, Message, String> TYPE =
      WorkerType.perId("drill.account", BankAccount.class, BankAccount::new)
          .withExactlyOnce()
          .withIdleTimeout(Duration.ofSeconds(2));

  private static final String ORDER = "standing order";
  private static final long ORDER_CENTS = 7;

  sealed interface Message {}

  /** The client's name and number are only recorded. The reply is the number. */
  record Transfer(String client, long number, int payee, long cents, ReplyTo<Long> replyTo)
      implements Message {}

  record Credit(int payer, long number, long cents) implements Message {}

  record StartOrder(StandingOrder order, ReplyTo<Boolean> replyTo) implements Message {}

  record Tick(StandingOrder order) implements Message {}

  record StopOrder(ReplyTo<Boolean> replyTo) implements Message {}

  record Read(ReplyTo<AccountBook> replyTo) implements Message {}

  @Override
  public AccountBook initialState() {
    return AccountBook.NEW;
  }

  @Override
  public Next<AccountBook> handle(Message message, AccountBook book) {
    return Next.proceed(
        switch (message) {
          case Transfer(String client, long number, int payee, long cents, var replyTo) -> {
            replyTo.reply(number);
            yield pay(book.withDebit(client, number), payee, cents);
          }
          case Credit(int payer, long number, long cents) -> book.credited(payer, number, cents);
          case StartOrder(StandingOrder order, var replyTo) -> {
            context.scheduleEvery(
                ORDER,
                Instant.ofEpochMilli(order.firstMillis()),
                Duration.ofMillis(order.periodMillis()),
                new Tick(order));
            replyTo.reply(true);
            yield book;
          }
          case Tick(StandingOrder order) -> {
            long tick = order.ticksDue(context.dueTime().orElseThrow().toEpochMilli());
            yield pay(book.withTick(tick), order.payee(), ORDER_CENTS);
          }
          case StopOrder(var replyTo) -> {
            replyTo.reply(context.cancel(ORDER));
            yield book;
          }
          case Read(var replyTo) -> {
            replyTo.reply(book);
            yield book;
          }
        });
  }

  private AccountBook pay(AccountBook book, int payee, long cents) {
    AccountBook next = book.paid(payee, cents);
    var credit = new Credit(Integer.parseInt(context.id()), next.sentTo(payee), cents);
    context.send(TYPE, String.valueOf(payee), credit);
    return next;
  }
}
