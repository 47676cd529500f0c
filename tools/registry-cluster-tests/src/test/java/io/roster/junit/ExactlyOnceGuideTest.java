package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The examples of docs/workers/exactly-once.md. */
class ExactlyOnceGuideTest {

  // @start region=account
  record Account(WorkerContext worker) implements Worker<Long, Account.Message> {

    static final WorkerType<Long, Message, String> TYPE =
        WorkerType.perId("account", Account.class, Account::new)
            .withExactlyOnce()
            .withTags(cents -> cents < 0 ? List.of("overdrawn") : List.of());

    sealed interface Message {}

    record Transfer(String to, long cents, ReplyTo<Long> reply) implements Message {}

    record Credit(long cents) implements Message {}

    record Rent(String landlord, long cents) implements Message {}

    record MoveIn(Rent rent, ReplyTo<Boolean> reply) implements Message {}

    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Message message, Long balance) {
      return switch (message) {
        case Transfer(var to, long cents, var reply) -> {
          worker.send(TYPE, to, new Credit(cents));
          reply.reply(balance - cents);
          yield Next.proceed(balance - cents);
        }
        case Credit(long cents) -> Next.proceed(balance + cents);
        case MoveIn(var rent, var reply) -> {
          worker.scheduleEvery("rent", Duration.ofDays(7), rent);
          reply.reply(true);
          yield Next.proceed(balance);
        }
        case Rent(var landlord, long cents) -> {
          worker.send(TYPE, landlord, new Credit(cents));
          yield Next.proceed(balance - cents);
        }
      };
    }
  }

  // @end

  @Test
  void a_key_a_timer_and_a_tag() {
    try (var cluster = TestCluster.start(3, Account.TYPE)) {
      var node = cluster.node();
      // @start region=key
      var ada = node.worker(Account.TYPE, "ada");
      long first = ada.withKey("order-17").call(reply -> new Account.Transfer("bob", 30, reply));
      long again = ada.withKey("order-17").call(reply -> new Account.Transfer("bob", 30, reply));
      // @end
      assertThat(again).isEqualTo(first).isEqualTo(-30);

      boolean _ = ada.call(reply -> new Account.MoveIn(new Account.Rent("bob", 100), reply));
      cluster.advance(Duration.ofDays(30));

      long balance = ada.call(reply -> new Account.Transfer("bob", 1, reply));
      assertThat(balance).isEqualTo(-431);
      // @start region=find
      List<String> overdrawn = node.idsTagged(Account.TYPE, "overdrawn", "", 100);
      // @end
      assertThat(overdrawn).containsExactly("ada");
    }
  }
}
