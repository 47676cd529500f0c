package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.WorkerStart;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes run which workers: by role, and after all of them were stopped. */
@Timeout(180)
@Tag("slow")
class WorkerPlacementIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<RosterNode> nodes = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    nodes.reversed().forEach(RosterNode::close);
  }

  /** Worker types that require a role. */
  private static final class RoleModule implements RosterModule {
    @Override
    public String name() {
      return "roles";
    }

    @Override
    public void install(ModuleContext context) {
      context.message("counter", CounterModule.Message.class);
      for (var role : List.of("ledger", "gpu")) {
        context.worker(
            WorkerType.of(
                    role,
                    CounterModule.Counter.class,
                    CounterModule.Count.class,
                    (_, begin) -> new CounterModule.Counter(begin.value()))
                .withRole(role));
      }
    }
  }

  /** Its state cannot be encoded. */
  private static final class Page implements GenServer<Path, String> {
    @Override
    public Init<Path> init(ProcessContext self) {
      return Init.ok(Path.of("/"));
    }

    @Override
    public Next<Path> handle(String message, Path state) {
      return Next.proceed(state);
    }
  }

  private static final class PageModule implements RosterModule {
    @Override
    public String name() {
      return "pages";
    }

    @Override
    public void install(ModuleContext context) {
      context.worker(WorkerType.of("page", Page.class, String.class, (_, _) -> new Page()));
    }
  }

  private RosterNode start(String name, Set<String> roles, RosterModule module, HostPort... seeds)
      throws Exception {

    var options =
        NodeOptions.loopback(name, seeds)
            .withStore("memory")
            .withDataDirectory(folder)
            .withRoles(roles);
    var node = RosterNode.builder(options).module(module).start();
    nodes.add(node);
    return node;
  }

  @Test
  void a_worker_runs_on_a_node_with_its_role_and_waits_if_there_is_none() throws Exception {
    var a = start("a", Set.of(), new RoleModule());
    var b = start("b", Set.of("ledger"), new RoleModule(), HostPort.of(a.gossipAddress()));
    assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).isTrue();

    var waiting = a.fleet().startAsync(new ProcessName("x"), "gpu", new CounterModule.Count(1));
    for (int i = 0; i < 5; i++) {
      var name = new ProcessName("ledger-" + i);
      assertThat(a.fleet().start(name, "ledger", new CounterModule.Count(1)).orElseThrow())
          .extracting(Pid::nodeName)
          .isEqualTo(b.id().name());
    }

    assertThat(waiting.get())
        .isInstanceOfSatisfying(
            WorkerStart.Pending.class,
            pending ->
                assertThat(pending.reason())
                    .isEqualTo(
                        "expected a node with worker type gpu and role gpu, got: a [], b [ledger]"));
  }

  @Test
  void workers_start_again_without_state_once_the_loss_by_a_stop_of_all_nodes_is_accepted()
      throws Exception {
    var names = List.of(new ProcessName("w0"), new ProcessName("w1"), new ProcessName("w2"));
    var first = startTwo();
    for (var name : names) {
      first.fleet().start(name, CounterModule.WORKER, new CounterModule.Count(7)).orElseThrow();
      assertThat(first.names().await(name, TIMEOUT)).isPresent();
      assertThat(add(first, name)).isEqualTo(8);
    }
    var stopped = names.getLast();
    first.fleet().stop(stopped);
    await().atMost(TIMEOUT).until(() -> first.names().whereis(stopped).isEmpty());
    nodes.forEach(RosterNode::close);

    var second = startTwo();
    second.fleet().acceptLoss();

    for (var name : names.subList(0, 2)) {
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> add(second, name), sum -> sum == 8);
    }
    assertThat(second.fleet().workers()).hasSize(2);
    assertThat(second.names().whereis(stopped)).isEmpty();
  }

  private RosterNode startTwo() throws Exception {
    var a = start("a", Set.of(), new CounterModule());
    var b = start("b", Set.of(), new CounterModule(), HostPort.of(a.gossipAddress()));
    assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).isTrue();
    return a;
  }

  private static long add(RosterNode node, ProcessName name) {
    return ServerRef.<CounterModule.Message>of(node.system(), new Via(node.names(), name))
        .call((ReplyTo<Long> replyTo) -> new CounterModule.Add(1, replyTo), TIMEOUT)
        .orElseThrow();
  }

  @Test
  void a_node_with_a_worker_whose_state_cannot_be_stored_does_not_start() {
    assertThatThrownBy(() -> start("a", Set.of(), new PageModule()))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("worker type page: its state cannot be stored")
        .hasMessageContaining("got: java.nio.file.Path");
  }
}
