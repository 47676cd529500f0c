package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Old code is between a sender and a receiver that both know an appended component. */
class ForwardedComponentsTest {

  record OldAnswer(String path) {}

  record OldAsk(List<String> path, ReplyTo<OldAnswer> reply) {}

  /** Passes each message on to the worker that its path names, by pid or by name. */
  record OldDesk(WorkerContext worker) implements Worker<Long, OldAsk> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(OldAsk ask, Long count) {
      switch (ask.path().getFirst()) {
        case "pid" -> worker.ref(OLD.nameOf(ask.path().getLast()).value()).cast(ask);
        case "name" -> worker.worker(OLD, ask.path().getLast()).cast(ask);
        default -> ask.reply().reply(new OldAnswer("old"));
      }
      return Next.proceed(count + 1);
    }
  }

  record NewAnswer(String path, String note) {}

  record NewAsk(List<String> path, ReplyTo<NewAnswer> reply, String note) {}

  record NewDesk() implements Worker<Long, NewAsk> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(NewAsk ask, Long count) {
      ask.reply().reply(new NewAnswer("new", "got " + ask.note()));
      return Next.proceed(count + 1);
    }
  }

  private static final WorkerType<Long, OldAsk, String> OLD =
      WorkerType.perId("desk", OldDesk.class, OldDesk::new);
  private static final WorkerType<Long, NewAsk, String> NEW =
      WorkerType.perId("desk", NewDesk.class, _ -> new NewDesk());
  private static final NewAnswer WHOLE = new NewAnswer("new", "got x");

  private volatile WorkerType<Long, ?, String> code = OLD;
  private final RosterModule module = context -> context.worker(code);

  private static NewAsk ask(ReplyTo<NewAnswer> reply, String... path) {
    return new NewAsk(new ArrayList<>(List.of(path)), reply, "x");
  }

  private static NewAnswer call(WorkerRef<NewAsk> desk, String... path) {
    return desk.<NewAnswer>call(it -> ask(it, path), TIMEOUT).orElseThrow();
  }

  /** Starts twenty workers, and returns their pids. */
  private static List<Pid> startDesks(TestCluster cluster) {
    var pids = new ArrayList<Pid>();
    for (int id = 0; id < 20; id++) {
      var _ =
          cluster
              .worker(OLD, "" + id)
              .<OldAnswer>call(it -> new OldAsk(List.of(""), it), TIMEOUT)
              .orElseThrow();
      cluster.settle();
      pids.add(cluster.node().names().whereis(OLD.nameOf("" + id)).orElseThrow());
    }
    return pids;
  }

  private static String idOn(TestCluster cluster, String node) {
    int id = 0;
    while (!cluster.nodeOf(OLD, "" + id).equals(node)) {
      id++;
    }
    return "" + id;
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "VOTERS"})
  void messages_and_replies_keep_their_appended_components(Mode mode) {
    try (var cluster = mode.start(1, module)) {
      List<Pid> before = startDesks(cluster);
      code = NEW;
      RosterNode newer = cluster.addNode();
      cluster.settle();
      String moved = idOn(cluster, "b");
      String stayed = idOn(cluster, "a");
      var formerPid = ServerRef.<NewAsk>of(newer.system(), before.get(Integer.parseInt(moved)));
      RosterClient client = cluster.client("a");

      assertThat(formerPid.<NewAnswer>call(it -> ask(it, ""), TIMEOUT).orElseThrow())
          .isEqualTo(WHOLE);
      assertThat(call(newer.worker(NEW, stayed), "pid", moved)).isEqualTo(WHOLE);
      assertThat(call(newer.worker(NEW, stayed), "name", moved)).isEqualTo(WHOLE);
      assertThat(call(client.worker(NEW, stayed), "pid", moved)).isEqualTo(WHOLE);
      assertThat(call(client.worker(NEW, stayed), "name", moved)).isEqualTo(WHOLE);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "VOTERS"})
  void old_code_repeats_a_stored_reply_whole(Mode mode) {
    var type = NEW.withExactlyOnce();
    code = type;
    try (var cluster = mode.start(1, RosterCluster.DATABASE, module)) {
      assertThat(call(cluster.node().worker(type, "ada").withKey("k"), "")).isEqualTo(WHOLE);
      code = OLD.withExactlyOnce();
      cluster.restartAll();
      code = type;

      assertThat(call(cluster.client().worker(type, "ada").withKey("k"), "")).isEqualTo(WHOLE);
    }
  }
}
