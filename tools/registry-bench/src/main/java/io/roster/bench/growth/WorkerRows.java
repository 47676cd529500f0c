package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthCluster.escape;
import static io.roster.bench.growth.GrowthTrial.PATIENCE;
import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.each;
import static io.roster.bench.growth.GrowthTrial.expect;
import static io.roster.bench.growth.GrowthTrial.expectA;
import static io.roster.bench.growth.GrowthWorker.TYPE;
import static io.roster.bench.growth.NameRows.linesWith;

import io.roster.bench.growth.GrowthWorker.Add;
import io.roster.bench.growth.GrowthWorker.Cancel;
import io.roster.bench.growth.GrowthWorker.Message;
import io.roster.bench.growth.GrowthWorker.Schedule;
import io.roster.bench.growth.GrowthWorker.SendPoison;
import io.roster.bench.growth.GrowthWorker.SendTicks;
import io.roster.bench.growth.GrowthWorker.StartJob;
import io.roster.bench.growth.GrowthWorker.Subscribe;
import io.roster.bench.growth.GrowthWorker.Tick;
import io.roster.core.server.ReplyTo;
import io.roster.node.fleet.WorkerStart;
import io.roster.testkit.drill.Poll;
import io.roster.worker.Workers;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** Workers. A row deletes the workers that it has created. */
final class WorkerRows {

  private WorkerRows() {}

  static void addTo(GrowthTable table) {
    // First, because the store keeps a row for each deleted worker for a while.
    table.section("stored workers", 200, WorkerRows::create);
    if (table.store() != GrowthTable.Store.MEMORY) {
      table.row(
          "query the view",
          t -> {
            try (var connection = DriverManager.getConnection(t.cluster.storeUrl);
                var query = connection.createStatement();
                var sum =
                    query.executeQuery(
                        "SELECT sum(CAST(state ->> 'value' AS int)) FROM roster_states")) {
              expect(t.size, sum.next() ? sum.getInt(1) : 0);
            }
          });
    }
    table.row("node calls", t -> each(t.given().names, id -> expect(1, add(t.b, id, 0))));
    table.row("client calls", t -> each(t.given().names, id -> expect(1, add(t.client, id, 0))));
    table.row(
        "HTTP calls with keys",
        t ->
            each(
                t.given().oneIn(5),
                id -> {
                  String path = "workers/counter/" + escape(id) + "/Add?timeoutMs=60000";
                  expect(
                      1,
                      t.cluster
                          .http("POST", path, "{\"amount\":0}", "Idempotency-Key", t.prefix)
                          .get("reply")
                          .getAsInt());
                }));
    table.row(
        "client asks whether they exist",
        t -> each(t.given().oneIn(5), id -> expect(true, t.client.exists(TYPE, id))));
    table.row(
        "pages of ids",
        t -> expectPages(t, after -> t.client.ids(TYPE, t.given().prefix, after, 100)));
    table.row(
        "pages of tagged ids",
        t -> expectPages(t, after -> t.b.idsTagged(TYPE, GrowthWorker.TAG, after, 100)));
    table.row(
        "pages of /workers",
        t -> expect(t.size, t.cluster.adminRows("/workers", t.given().prefix)));
    table.row(
        "/metrics, /doctor, /dead-letters",
        t -> {
          for (String path :
              List.of("/metrics", "/doctor", "/dead-letters", "/worker-types/counter")) {
            expect(false, t.cluster.admin(path).body().isEmpty());
          }
        });
    table.row(
        "roster workers",
        t -> {
          int rows = linesWith(t.given().prefix, t.cluster.command("workers"));
          expect(true, rows >= Math.min(t.size, 1_000)); // it may stop there
        });
    table.row(
        "roster export, import",
        t -> {
          String file = t.cluster.folder.resolve("export").toString();
          t.cluster.command("export", "--force", file);
          expect(1, linesWith("different: 0", t.cluster.command("import", file)));
        });
    table.row(
        "drain a node, undrain",
        t -> {
          t.b.fleet().drain().join();
          expect(true, t.b.fleet().undrain());
          each(t.given().names, id -> expect(1, add(t.a, id, 0)));
        });

    table.section("workers", 100);
    table.row(
        "create, delete",
        t -> {
          create(t);
          delete(t, t.names);
        });
    table.row(
        "a timer for each",
        t -> {
          deleteLater(t, t.names);
          each(t.names, id -> schedule(t, id, id, Duration.ofMillis(id.length())));
          awaitCount(t, t.names, 1);
        });
    table.row(
        "reliable sends to each",
        t -> {
          deleteLater(t, t.names);
          t.a.worker(TYPE, t.names.getFirst()).cast(new SendTicks(t.names), PATIENCE).orElseThrow();
          awaitCount(t, t.names, 1);
        });
    table.row(
        "durable subscriptions, publish",
        t -> {
          deleteLater(t, t.names);
          each(
              t.names,
              id -> call(t.a, id, (ReplyTo<Integer> reply) -> new Subscribe(t.prefix, reply)));
          t.b.topics().publish(t.prefix, new Tick());
          awaitCount(t, t.names, 1);
        });

    table.section("one worker", 100);
    table.row(
        "calls with keys, each twice",
        t -> {
          String id = one(t);
          each(
              t.names,
              key -> {
                var worker = t.client.worker(TYPE, id).withKey(key);
                Function<ReplyTo<Integer>, Message> add = reply -> new Add(1, reply);
                expect(
                    worker.call(add, PATIENCE).orElseThrow(),
                    worker.call(add, PATIENCE).orElseThrow());
              });
          expect(t.size, add(t.a, id, 0));
        });
    table.row(
        "reliable sends",
        t -> {
          String id = one(t);
          t.a
              .worker(TYPE, id)
              .cast(new SendTicks(Collections.nCopies(t.size, id)), PATIENCE)
              .orElseThrow();
          awaitCount(t, List.of(id), t.size);
        });
    table.row(
        "set timers, cancel",
        t -> {
          String id = one(t);
          each(t.names, key -> schedule(t, id, key, Duration.ofHours(key.length())));
          each(
              t.shuffled(t.names),
              key ->
                  expect(true, call(t.a, id, (ReplyTo<Boolean> reply) -> new Cancel(key, reply))));
        });
    table.row(
        "timers fire",
        t -> {
          String id = one(t);
          each(t.names, key -> schedule(t, id, key, Duration.ofMillis(key.length())));
          awaitCount(t, List.of(id), t.size);
        });

    table.section("one worker", 30);
    table.row(
        "jobs",
        t -> {
          String id = one(t);
          each(
              t.names,
              input -> call(t.a, id, (ReplyTo<String> reply) -> new StartJob(input, reply)));
          awaitCount(t, List.of(id), t.size);
          t.keep(() -> await(() -> t.cluster.adminRows("/workers", "job.tick/") == 0));
        });

    table.section("dead letters", 30, WorkerRows::poison);
    table.row(
        "pages of /dead-letters",
        t -> expect(t.size, t.cluster.adminRows("/dead-letters", t.given().prefix)));
    table.row(
        "retry all",
        t -> {
          expect((long) t.size, t.b.fleet().retryDeadLetters(TYPE));
          awaitDeadLetters(t.given());
        });

    table.section("declared workers", 100, WorkerRows::declare);
    table.row(
        "pages of /workers",
        t -> expect(t.size, t.cluster.adminRows("/workers", t.given().prefix)));
    table.row(
        "client calls",
        t ->
            each(
                t.given().names,
                name ->
                    expect(
                        0,
                        t.client
                            .<Message>ref(name)
                            .<Integer>call(reply -> new Add(0, reply), PATIENCE)
                            .orElseThrow())));
    table.section("declared workers", 30);
    table.row(
        "start, stop",
        t -> {
          declare(t);
          t.close();
        });
  }

  private static <R> R call(Workers caller, String id, Function<ReplyTo<R>, Message> message) {
    return caller.worker(TYPE, id).call(message, PATIENCE).orElseThrow();
  }

  private static int add(Workers caller, String id, int amount) {
    return call(caller, id, (ReplyTo<Integer> reply) -> new Add(amount, reply));
  }

  private static void schedule(GrowthTrial t, String id, String key, Duration delay) {
    var _ = call(t.a, id, (ReplyTo<Integer> reply) -> new Schedule(key, delay, reply));
  }

  private static void create(GrowthTrial t) throws InterruptedException {
    deleteLater(t, t.names);
    each(t.names, id -> expect(1, add(t.a, id, 1)));
  }

  private static void poison(GrowthTrial t) throws Exception {
    deleteLater(t, t.names);
    t.keep(() -> t.a.fleet().discardDeadLetters(TYPE));
    t.a.worker(TYPE, t.names.getFirst()).cast(new SendPoison(t.names), PATIENCE).orElseThrow();
    awaitDeadLetters(t);
  }

  private static void awaitDeadLetters(GrowthTrial t) throws Exception {
    var poll = Poll.everyMillis(500);
    expect(
        true, poll.until(PATIENCE, () -> t.cluster.adminRows("/dead-letters", t.prefix) == t.size));
  }

  private static void declare(GrowthTrial t) throws InterruptedException {
    t.keep(() -> each(t.names, name -> expect(true, t.a.fleet().stop(name))));
    each(
        t.names,
        name ->
            expectA(WorkerStart.Started.class, t.a.fleet().start(name, GrowthWorker.DECLARED, "")));
  }

  private static String one(GrowthTrial t) {
    deleteLater(t, t.names.subList(0, 1));
    return t.names.getFirst();
  }

  private static void deleteLater(GrowthTrial t, List<String> ids) {
    t.keep(() -> delete(t, ids));
  }

  private static void delete(GrowthTrial t, List<String> ids) throws InterruptedException {
    each(ids, id -> t.a.fleet().stop(TYPE.nameOf(id)));
    expect(List.of(), t.a.ids(TYPE, t.prefix, "", 1));
  }

  private static void awaitCount(GrowthTrial t, List<String> ids, int count) throws Exception {
    each(
        ids,
        id -> expect(true, Poll.everyMillis(50).until(PATIENCE, () -> add(t.a, id, 0) >= count)));
  }

  private static void expectPages(GrowthTrial t, Function<String, List<String>> pageAfter) {
    var ids = new ArrayList<String>();
    for (var page = pageAfter.apply(""); !page.isEmpty(); page = pageAfter.apply(page.getLast())) {
      ids.addAll(page);
    }
    expect(t.given().names.stream().sorted().toList(), ids);
  }
}
