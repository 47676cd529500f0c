package auctions;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;

/** One user's money. The state is the balance in cents, without the money in running bids. */
record Wallet(WorkerContext worker) implements Worker<Long, Wallet.Message> {

  static final WorkerType<Long, Message, String> TYPE =
      WorkerType.perId("wallet", Wallet.class, Wallet::new).withExactlyOnce();

  sealed interface Message {}

  record Deposit(long cents, ReplyTo<Receipt> reply) implements Message {}

  record Bid(String auction, long cents, ReplyTo<Receipt> reply) implements Message {}

  /** A refund, or the price of a sold item. */
  record Credit(long cents) implements Message {}

  record Balance(ReplyTo<Long> reply) implements Message {}

  record Receipt(boolean booked, long balance) {}

  @Override
  public Long initialState() {
    return 0L;
  }

  @Override
  public Next<Long> handle(Message message, Long balance) {
    return Next.proceed(
        switch (message) {
          case Deposit(long cents, var reply) -> book(Math.addExact(balance, cents), reply);
          case Bid bid when bid.cents() > balance -> {
            bid.reply().reply(new Receipt(false, balance));
            yield balance;
          }
          case Bid(String auction, long cents, var reply) -> {
            // The message and the new balance are stored together.
            worker.send(Auction.TYPE, auction, new Auction.Offer(worker.id(), cents));
            yield book(balance - cents, reply);
          }
          case Credit(long cents) -> Math.addExact(balance, cents);
          case Balance(var reply) -> {
            reply.reply(balance);
            yield balance;
          }
        });
  }

  private static long book(long balance, ReplyTo<Receipt> reply) {
    reply.reply(new Receipt(true, balance));
    return balance;
  }
}
