package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.supervisor.Restart;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.net.client.ClientRef;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import io.roster.worker.RosterModule;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;

/** Runs the sessions and the singleton of {@code docs/registry/names.md}, and a client's calls. */
class NamesGuideTest {

  // @start region=messages
  record Hit(String page, ReplyTo<Hits> replyTo) {}

  record Hits(long count) {}

  static final RosterModule MESSAGES = context -> context.message("hit", Hit.class);

  // @end

  // @start region=session
  record Session() implements GenServer<Long, Hit> {
    static final Duration IDLE = Duration.ofMinutes(5);

    @Override
    public Init<Long> init(ProcessContext self) {
      return Init.ok(0L).withIdleTimeout(IDLE);
    }

    @Override
    public Next<Long> handle(Hit hit, Long count) {
      hit.replyTo().reply(new Hits(count + 1));
      return Next.proceed(count + 1).withIdleTimeout(IDLE);
    }

    @Override
    public Next<Long> handleSignal(ServerSignal signal, Long count) {
      return signal instanceof ServerSignal.IdleTimeout
          ? Next.stop(ExitReason.normal(), count)
          : Next.proceed(count).withIdleTimeout(IDLE);
    }
  }

  record Sessions(GlobalNames names, DynamicSupervisorRef supervisor) {
    /** Call this once on each node. */
    static Sessions start(RosterNode node) {
      return new Sessions(node.names(), node.system().start(DynamicSupervisor.create()));
    }

    /** Throws a CallException if the session cannot start or does not reply. */
    Hits hit(String id, String page) {
      String name = "sessions/" + id;
      if (names.whereis(name).isEmpty()) {
        supervisor.startChild(
            ChildSpec.worker(name, Session::new)
                .named(names.via(name))
                .withRestart(Restart.TEMPORARY));
      }
      ServerRef<Hit> session = names.ref(name);
      return session.call(replyTo -> new Hit(page, replyTo));
    }
  }

  // @end

  // @start region=singleton
  record Tick() {}

  record Cleaner(Runnable work) implements GenServer<ProcessContext, Tick> {
    @Override
    public Init<ProcessContext> init(ProcessContext self) {
      self.send(self.pid(), new Tick());
      return Init.ok(self);
    }

    @Override
    public Next<ProcessContext> handle(Tick tick, ProcessContext self) {
      work.run();
      self.sendAfter(Duration.ofMinutes(1), self.pid(), tick); // ends with the process
      return Next.proceed(self);
    }

    /** Call this once on each node. */
    static ChildResult start(RosterNode node, Runnable work) {
      DynamicSupervisorRef supervisor = node.system().start(DynamicSupervisor.create());
      return supervisor.startChild(
          ChildSpec.worker("cleaner", () -> new Cleaner(work))
              .named(node.names().via("cleaner"))
              .standingBy());
    }
  }

  // @end

  // @start region=call
  static String hit(RosterClient client, String id) {
    ClientRef<Hit> session = client.ref("sessions/" + id);
    CallResult<Hits> result =
        session.call(replyTo -> new Hit("/home", replyTo), Duration.ofSeconds(30));
    return switch (result) {
      case CallResult.Replied<Hits>(Hits hits) -> "hit number " + hits.count();
      case CallResult.Failed<Hits>(CallFailure failure) ->
          failure.certainlyNotRun() ? "not counted" : "perhaps counted";
    };
  }

  // @end

  @ModeTest
  void all_nodes_and_clients_reach_the_same_session(Mode mode) {
    try (var cluster = mode.start(2, MESSAGES)) {
      var onA = Sessions.start(cluster.node("a"));
      var onB = Sessions.start(cluster.node("b"));

      assertThat(onA.hit("ada", "/")).isEqualTo(new Hits(1));
      assertThat(onB.hit("ada", "/")).isEqualTo(new Hits(2));
      assertThat(hit(cluster.client("b"), "ada")).isEqualTo("hit number 3");
      assertThat(hit(cluster.client("b"), "joe")).isEqualTo("not counted");

      Pid session = cluster.node("a").names().whereis("sessions/ada").orElseThrow();
      cluster.advance(Session.IDLE);
      assertThat(cluster.node("a").system().isAlive(session)).isFalse();
    }
  }

  @ModeTest
  void the_singleton_starts_on_another_node_when_its_own_fails(Mode mode) throws Exception {
    try (var cluster = mode.start(3)) {
      var ranOn = new LinkedBlockingQueue<String>();
      assertThat(Cleaner.start(cluster.node("a"), () -> ranOn.add("a")))
          .isInstanceOf(ChildResult.Started.class);
      assertThat(Cleaner.start(cluster.node("b"), () -> ranOn.add("b")))
          .isInstanceOf(ChildResult.StandingBy.class);
      assertThat(ranOn.take()).isEqualTo("a");

      cluster.kill("a");
      cluster.advance(Duration.ofSeconds(2));

      assertThat(ranOn.take()).isEqualTo("b");
    }
  }
}
