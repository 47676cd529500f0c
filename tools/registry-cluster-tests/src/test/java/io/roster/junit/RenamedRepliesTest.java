package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.util.List;
import java.util.stream.IntStream;

/** Two versions of an application answer each other's calls, although their replies differ. */
class RenamedRepliesTest {

  record Add(ReplyTo<Total> reply) {}

  record Total(long count) {}

  record Counter() implements Worker<Long, Add> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Add add, Long count) {
      add.reply().reply(new Total(count + 1));
      return Next.proceed(count + 1);
    }
  }

  record Raise(ReplyTo<Sum> reply) {}

  record Sum(long sum) {}

  record Adder() implements Worker<Long, Raise> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Raise raise, Long sum) {
      raise.reply().reply(new Sum(sum + 1));
      return Next.proceed(sum + 1);
    }
  }

  record Audit(ReplyTo<Sum> reply) {}

  private static final WorkerType<Long, Add, String> OLD =
      WorkerType.perId("counter", Counter.class, _ -> new Counter()).withExactlyOnce();
  private static final WorkerType<Long, Raise, String> NEW =
      WorkerType.perId("counter", Adder.class, _ -> new Adder()).withExactlyOnce();
  private static final List<String> IDS = IntStream.range(0, 12).mapToObj(i -> "id" + i).toList();

  private volatile RosterModule code = OLD;

  @ModeTest
  void calls_and_stored_replies_survive_a_deploy_that_renames_and_reuses_a_reply(Mode mode) {
    try (var cluster = mode.start(3, context -> code.install(context))) {
      List<Workers> oldCallers = List.of(cluster.node("a"), cluster.client("a"));
      IDS.forEach(
          id -> cluster.worker(OLD, id).withKey("old").call(Add::new, TIMEOUT).orElseThrow());

      code = context -> context.message("audit", Audit.class).worker(NEW);
      cluster.leave("c");
      List<Workers> newCallers = List.of(cluster.addNode("c"), cluster.client("c"));
      cluster.settle();

      for (String id : IDS) {
        long count = 1;
        for (Workers caller : newCallers) {
          var worker = caller.worker(NEW, id);
          assertThat(worker.withKey("old").call(Raise::new, TIMEOUT).orElseThrow())
              .isEqualTo(new Sum(1));
          assertThat(worker.call(Raise::new, TIMEOUT).orElseThrow()).isEqualTo(new Sum(++count));
        }
        for (Workers caller : oldCallers) {
          assertThat(caller.worker(OLD, id).call(Add::new, TIMEOUT).orElseThrow())
              .isEqualTo(new Total(++count));
        }
      }
      assertThat(IDS.stream().map(id -> cluster.nodeOf(OLD, id))).contains("b", "c");
    }
  }
}
