package io.roster.spring;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** An application whose workers count their calls and reply with a bean of their application. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(TallyApplication.Requests.class)
class TallyApplication {

  record Signature(String text) {}

  record Count(ReplyTo<String> reply) {}

  record Tally(Signature signature) implements Worker<Integer, Count> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Count message, Integer count) {
      message.reply().reply(signature.text() + (count + 1));
      return Next.proceed(count + 1);
    }
  }

  static final WorkerType<Integer, Count, String> TYPE =
      WorkerType.perId("tally", Tally.class, worker -> new Tally(worker.provided(Signature.class)));

  @Bean
  Signature signature(@Value("${roster.name:client}") String name) {
    return new Signature(name);
  }

  @Bean
  WorkerType<?, ?, ?> tally() {
    return TYPE;
  }

  @RestController
  static final class Requests {
    final CountDownLatch arrived = new CountDownLatch(1);
    final CountDownLatch released = new CountDownLatch(1);
    private final Workers workers;

    Requests(Workers workers) {
      this.workers = workers;
    }

    @GetMapping("/count/{id}")
    String count(@PathVariable String id) {
      return workers.worker(TYPE, id).call(Count::new);
    }

    @GetMapping("/held/{id}")
    String held(@PathVariable String id) throws InterruptedException {
      arrived.countDown();
      released.await();
      return count(id);
    }
  }
}
