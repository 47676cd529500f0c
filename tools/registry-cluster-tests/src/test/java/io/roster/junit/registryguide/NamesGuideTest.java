package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.DynamicSupervisorRef;
import io.roster.core.supervisor.Restart;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import io.roster.worker.RosterModule;
import java.time.Duration;

/** Runs the sessions of {@code docs/registry/names.md}. */
class NamesGuideTest {

  // @start region=server
  record Hit(String page, ReplyTo<Hits> replyTo) {}

  record Hits(long count) {}

  static final RosterModule MESSAGES = context -> context.message("hit", Hit.class);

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

  // @end

  // @start region=register
  static Hits registerAndCall(RosterNode a, RosterNode b) {
    ServerRef<Hit> server = a.system().start(new Session());
    Registration result = a.names().register("sessions/ada", server.pid().orElseThrow());
    if (!(result instanceof Registration.Registered)) {
      throw new IllegalStateException("not registered: " + result);
    }
    ServerRef<Hit> session = b.names().ref("sessions/ada");
    return session.call(replyTo -> new Hit("/home", replyTo));
  }

  // @end

  // @start region=sessions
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

  @ModeTest
  void a_process_of_one_node_answers_by_name_on_another(Mode mode) {
    try (var cluster = mode.start(2, MESSAGES)) {
      assertThat(registerAndCall(cluster.node("a"), cluster.node("b"))).isEqualTo(new Hits(1));
    }
  }

  @ModeTest
  void all_nodes_reach_the_same_session(Mode mode) {
    try (var cluster = mode.start(2, MESSAGES)) {
      var onA = Sessions.start(cluster.node("a"));
      var onB = Sessions.start(cluster.node("b"));

      assertThat(onA.hit("ada", "/")).isEqualTo(new Hits(1));
      assertThat(onB.hit("ada", "/")).isEqualTo(new Hits(2));

      Pid session = cluster.node("a").names().whereis("sessions/ada").orElseThrow();
      cluster.advance(Session.IDLE);
      assertThat(cluster.node("a").system().isAlive(session)).isFalse();
    }
  }
}
