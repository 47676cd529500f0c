package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.fleet.WorkerStart;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The snippets of {@code docs/workers/workers.md}. */
class WorkerExamplesTest {

  // @start region=counter
  record Counter() implements Worker<Integer, Counter.Message> {

    static final WorkerType<Integer, Message, String> TYPE =
        WorkerType.perId("counter", Counter.class, worker -> new Counter());

    sealed interface Message {}

    record Add(int amount, ReplyTo<Integer> reply) implements Message {}

    record Reset() implements Message {}

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Message message, Integer count) {
      return switch (message) {
        case Add(int amount, var reply) -> {
          reply.reply(count + amount);
          yield Next.proceed(count + amount);
        }
        case Reset() -> Next.proceed(0);
      };
    }
  }

  // @end

  // @start region=ticker
  record Ticker(WorkerContext worker, Duration period) implements Worker<Long, Ticker.Event> {

    static final WorkerType<Long, Event, Duration> TYPE =
        WorkerType.of(
            "ticker", Ticker.class, Duration.class, (worker, period) -> new Ticker(worker, period));

    sealed interface Event {}

    record Tick() implements Event {}

    record Read(ReplyTo<Long> reply) implements Event {}

    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public void onStart(WorkerContext context, Long ticks) {
      context.sendAfter(period, new Tick());
    }

    @Override
    public Next<Long> handle(Event event, Long ticks) {
      switch (event) {
        case Tick() -> {
          worker.sendAfter(period, new Tick());
          ticks++;
        }
        case Read(var reply) -> reply.reply(ticks);
      }
      return Next.proceed(ticks);
    }
  }

  // @end

  // @start region=migration
  record OldProfile(String name) {} // the state of version 1

  record Profile(List<String> names) {} // the state of version 2

  record ReadProfile(ReplyTo<Profile> reply) {}

  record User() implements Worker<Profile, ReadProfile> {

    static final WorkerType<Profile, ReadProfile, String> TYPE =
        WorkerType.perId("user", User.class, worker -> new User())
            .withVersion(2)
            .withMigration(1, OldProfile.class, old -> new Profile(List.of(old.name())));

    @Override
    public Profile initialState() {
      return new Profile(List.of());
    }

    @Override
    public Next<Profile> handle(ReadProfile read, Profile profile) {
      read.reply().reply(profile);
      return Next.proceed(profile);
    }
  }

  // @end

  record Echo() implements Worker<Integer, Echo.Say> {
    record Say(Path path, ReplyTo<String> reply) {}

    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Say say, Integer state) {
      say.reply().reply(say.path().toString());
      return Next.proceed(state);
    }
  }

  @ModeTest
  void a_client_calls_and_casts(Mode mode) {
    try (var cluster = mode.start(1, Counter.TYPE)) {
      RosterClient client = cluster.client();
      // @start region=call
      WorkerRef<Counter.Message> counter = client.worker(Counter.TYPE, "ada");

      int count = counter.call(reply -> new Counter.Add(1, reply));
      CompletableFuture<Integer> later = counter.callAsync(reply -> new Counter.Add(1, reply));
      counter.cast(new Counter.Reset());
      // @end
      assertThat(count).isEqualTo(1);
      assertThat(later.join()).isEqualTo(2);

      // @start region=result
      CallResult<Integer> result =
          counter.call(reply -> new Counter.Add(1, reply), Duration.ofSeconds(30));
      String outcome =
          switch (result) {
            case CallResult.Replied<Integer>(var value) -> "the count is " + value;
            case CallResult.Failed<Integer>(var failure) ->
                failure.certainlyNotRun() ? "safe to retry" : "may have run";
          };
      // @end
      assertThat(outcome).isEqualTo("the count is 1");
    }
  }

  @ModeTest
  void a_declared_worker_sets_its_timer_again_after_a_crash(Mode mode) {
    try (var cluster = mode.start(3, RosterCluster.DATABASE, Ticker.TYPE)) {
      RosterNode node = cluster.node();
      // @start region=declare
      WorkerStart start = node.fleet().start("minutes", Ticker.TYPE, Duration.ofMinutes(1));
      long ticks = node.worker(Ticker.TYPE, "minutes").call(Ticker.Read::new);
      // @end
      assertThat(start).isInstanceOf(WorkerStart.Started.class);
      assertThat(ticks).isZero();

      cluster.kill(cluster.nodeOf("minutes"));
      cluster.advance(Duration.ofMinutes(1));

      assertThat(cluster.worker(Ticker.TYPE, "minutes").call(Ticker.Read::new)).isEqualTo(1);
    }
  }

  @Test
  void a_type_with_a_migration_runs() {
    try (var cluster = TestCluster.start(1, User.TYPE)) {
      assertThat(cluster.worker(User.TYPE, "ada").call(ReadProfile::new).names()).isEmpty();
      assertThat(User.TYPE.traits().migrations()).containsOnlyKeys(1);
    }
  }

  @Test
  void a_codec_lets_a_message_contain_any_class() {
    // @start region=codec
    RosterModule codecs =
        context -> context.codec("path", Path.class, String.class, Path::toString, Path::of);
    // @end
    var type = WorkerType.perId("echo", Echo.class, _ -> new Echo());
    try (var cluster = TestCluster.start(1, codecs, type)) {
      String path = cluster.client().worker(type, "a").call(to -> new Echo.Say(Path.of("b"), to));

      assertThat(path).isEqualTo("b");
    }
  }
}
