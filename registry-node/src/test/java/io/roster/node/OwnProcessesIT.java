package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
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
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What callers and operators see of an application's servers, which run on node b. */
@Timeout(180)
class OwnProcessesIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  record Echo(Timestamp at, ReplyTo<Timestamp> reply) {}

  record Foreign(ReplyTo<String> reply) {}

  static class Room implements GenServer<Integer, Echo> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Echo echo, Integer state) {
      echo.reply().reply(echo.at());
      return Next.proceed(state);
    }
  }

  /** Replies to a foreign call when the next message arrives. */
  static final class LateRoom extends Room {
    private Runnable reply = () -> {};

    @Override
    public Next<Integer> handleSignal(ServerSignal signal, Integer state) throws Exception {
      if (signal instanceof ServerSignal.Stray(Foreign foreign)) {
        reply = () -> foreign.reply().reply("late");
        return Next.unhandled(state);
      }
      reply.run();
      return super.handleSignal(signal, state);
    }
  }

  private static final RosterModule MODULE =
      context ->
          context
              .message("echo", Echo.class)
              .message("foreign", Foreign.class)
              .worker(WorkerType.perId("worker", Room.class, _ -> new Room()));

  private static RosterNode a;
  private static RosterNode b;

  @BeforeAll
  static void start() throws Exception {
    b = RosterNode.start(NodeOptions.loopback("b").withStore("memory"), MODULE);
    var seeds = List.of(HostPort.of(b.gossipAddress()));
    a =
        RosterNode.start(
            NodeOptions.loopback("a").withStore("memory").withSeeds(seeds).withWeight(0), MODULE);
    assertThat(a.awaitReady(TIMEOUT)).isTrue();
  }

  @AfterAll
  static void stop() {
    a.crash();
    b.crash();
  }

  @Test
  void the_command_takes_and_prints_standard_protobuf_json() {
    open("room/echo", Room::new);

    assertThat(run(a, "call room/echo echo {\"at\":\"1970-01-01T00:00:02Z\"} --timeout=60000"))
        .isEqualTo("\"1970-01-01T00:00:02Z\"");
  }

  @Test
  void a_call_of_the_wrong_type_fails_for_every_caller() {
    Pid room = open("room/typed", Room::new);
    for (RosterNode node : List.of(a, b)) {
      ServerRef<Object> ref = ServerRef.of(node.system(), room);
      assertRefused(ref.call(Foreign::new, TIMEOUT), Foreign.class);
      assertRefused(ref.call(_ -> "no reply handle", TIMEOUT), String.class);
      try (var client = RosterClient.connect(HostPort.of(node.linkAddress()).toString(), MODULE)) {
        for (String name : List.of("room/typed", "worker/1")) {
          assertRefused(
              client.call(ClientTarget.global(name), Foreign::new, TIMEOUT), Foreign.class);
          assertThat(run(node, "call " + name + " foreign --timeout=60000"))
              .contains(Foreign.class.getName())
              .endsWith("exit 1");
        }
      }
    }
    assertThat(b.system().isAlive(room)).isTrue();
  }

  @Test
  void a_server_that_takes_other_types_itself_can_reply_later() {
    ServerRef<Object> room = ServerRef.of(a.system(), open("room/late", LateRoom::new));

    var pending = room.<String>ask(Foreign::new);

    assertRefused(room.call(_ -> "next", TIMEOUT), String.class);
    assertThat(pending.await(TIMEOUT).orElseThrow()).isEqualTo("late");
  }

  @Test
  void the_log_and_every_nodes_page_and_doctor_name_a_child_that_stays_down() {
    String warning = "room/lost.*standingBy\\(\\)";
    try (var log = new LogLines("io.roster.reports")) {
      Pid room = open("room/lost", Room::new);
      b.system().exit(room, new ExitReason.NameConflict(new ProcessName("room/lost"), room));

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(String.join("\n", log.all())).containsPattern("WARN .*" + warning);
                assertThat(a.view().verdict().toString()).containsPattern(warning);
                assertThat(run(a, "doctor"))
                    .containsPattern("supervised children +warn .* on b .*" + warning);
              });
    }

    open("room/lost", Room::new);

    assertThat(run(b, "doctor")).doesNotContain("room/lost");
  }

  @Test
  void every_view_shows_a_zombie_until_its_code_returns() {
    var mayEnd = new CompletableFuture<Boolean>();
    var started = new CompletableFuture<Boolean>();
    Pid pid =
        b.system()
            .spawn(
                self -> {
                  b.names().register("stubborn", self.pid());
                  started.complete(true);
                  mayEnd.join();
                });
    var meters = new SimpleMeterRegistry();
    b.metrics().bindTo(meters);
    Gauge gauge = meters.get("roster.zombies").tag("kind", "process").gauge();
    assertThat(started).succeedsWithin(TIMEOUT);

    try (var log = new LogLines("io.roster.reports")) {
      b.system().exit(pid, ExitReason.killed());
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(log.all()).filteredOn(it -> it.contains("Zombie[")).hasSize(1);
                assertThat(a.view().verdict().toString()).contains("1 zombie on b", "stubborn");
                assertThat(run(a, "doctor")).containsPattern("zombies +warn .* on b.*stubborn");
                assertThat(run(b, "ps"))
                    .contains("zombie: the owner of stubborn", "OwnProcessesIT");
                assertThat(gauge.value()).isOne();
              });
    } finally {
      mayEnd.complete(true);
    }

    await().atMost(TIMEOUT).until(() -> !run(a, "doctor").contains("zombie"));
    assertThat(run(b, "ps")).doesNotContain("zombie");
    assertThat(gauge.value()).isZero();
  }

  private static Pid open(String name, Supplier<Room> room) {
    var child = ChildSpec.worker("room", room).named(new Via(b.names(), new ProcessName(name)));
    Pid pid = b.system().start(DynamicSupervisor.create()).startChild(child).orElseThrow();
    assertThat(a.names().await(name, TIMEOUT)).isPresent();
    return pid;
  }

  private static void assertRefused(CallResult<?> result, Class<?> type) {
    String detail =
        "expected a message of type %s, got: %s".formatted(Echo.class.getName(), type.getName());
    assertThat(result).isEqualTo(CallResult.failed(new CallFailure.NotEncodable(detail)));
  }

  /** Returns the output, followed by the exit code unless it is zero. */
  private static String run(RosterNode on, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    int code =
        Main.run(out, out, (command + " --admin=" + HostPort.of(on.adminAddress())).split(" "));
    return text.toString().strip() + (code == 0 ? "" : "\nexit " + code);
  }
}
