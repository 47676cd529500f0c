package orders;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;

// @start region=worker
/** One order. Its state is the total in cents. */
record Order(Prices prices) implements Worker<Long, Order.Add> {

  static final WorkerType<Long, Add, String> TYPE =
      WorkerType.perId("order", Order.class, worker -> new Order(worker.provided(Prices.class)));

  record Add(String item, ReplyTo<Long> reply) {}

  @Override
  public Long initialState() {
    return 0L;
  }

  @Override
  public Next<Long> handle(Add add, Long total) {
    long next = total + prices.centsOf(add.item());
    add.reply().reply(next);
    return Next.proceed(next);
  }
}
// @end
