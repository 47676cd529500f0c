package io.roster.junit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide's message that is no record. */
class BeanMessagesTest {

  static final class Order {
    private int count;
    private @Nullable ReplyTo<Total> reply;

    int getCount() {
      return count;
    }

    void setCount(int count) {
      this.count = count;
    }

    ReplyTo<Total> getReply() {
      return requireNonNull(reply);
    }

    void setReply(ReplyTo<Total> reply) {
      this.reply = reply;
    }
  }

  record Total(int count) {}

  record Forward(Order order) {}

  static final class Sales implements Worker<Integer, Order> {
    static final WorkerType<Integer, Order, String> TYPE =
        WorkerType.perId("sales", Sales.class, _ -> new Sales());

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Order order, Integer sold) {
      order.getReply().reply(new Total(sold + order.getCount()));
      return Next.proceed(sold + order.getCount());
    }
  }

  record OrderForm(int count, ReplyTo<Total> reply) {
    static OrderForm of(Order order) {
      return new OrderForm(order.getCount(), order.getReply());
    }

    Order toOrder() {
      var order = new Order();
      order.setCount(count);
      order.setReply(reply);
      return order;
    }
  }

  static class SalesModule implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.codec("order", Order.class, OrderForm.class, OrderForm::of, OrderForm::toOrder);
      context.message("total", Total.class);
      context.worker(Sales.TYPE);
    }
  }

  @Test
  void a_bean_with_a_codec_is_a_request_on_its_workers_node_and_from_another() {
    try (var cluster = TestCluster.start(2, new SalesModule())) {
      assertThat(cluster.nodes())
          .map(
              node ->
                  node.worker(Sales.TYPE, "x")
                      .<Total>call(
                          reply -> new OrderForm(2, reply).toOrder(), Duration.ofMinutes(1))
                      .orElseThrow())
          .containsExactly(new Total(2), new Total(4));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Order.class, Forward.class})
  void the_refusal_of_a_bean_says_what_works(Class<?> type) {
    assertThatThrownBy(() -> MessageTypes.builder().register("order", type))
        .hasMessageContainingAll(Order.class.getName(), "@JvmRecord", "ModuleContext.codec");
  }

  @Test
  void sending_an_unregistered_class_gives_that_advice_unless_it_is_a_record() {
    assertThatThrownBy(() -> MessageTypes.standard().encode(new Order()))
        .hasMessageContainingAll("@JvmRecord", "ModuleContext.codec");
    assertThatThrownBy(() -> MessageTypes.standard().encode(new Total(1)))
        .hasMessageEndingWith("Total");
  }
}
