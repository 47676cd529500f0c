package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.net.client.Lease;
import io.roster.node.NodeModule;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.NamesOptions;
import io.roster.worker.RosterModule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The names of a node that starts. */
@Timeout(300)
class StartingNodeIT {

  private final List<RosterNode> nodes = new CopyOnWriteArrayList<>();
  private final List<Object> results = new CopyOnWriteArrayList<>();
  private final CompletableFuture<RosterNode> first = new CompletableFuture<>();

  private final NodeModule registering =
      new NodeModule() {
        @Override
        public void start(RosterNode node) {
          first.complete(node);
          String name = node.id().name().value();
          results.add(node.names().register(name, node.system().spawn(self -> self.receive())));
        }
      };

  @AfterEach
  void stop() {
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void a_ready_node_has_the_names_of_the_other_members(@TempDir Path folder) throws Exception {
    checkNamesWhenReady(Mode.DEFAULT, folder);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"VOTERS", "TURNED_ON"})
  void so_it_does_with_voters(Mode mode, @TempDir Path folder) throws Exception {
    checkNamesWhenReady(mode, folder);
  }

  private void checkNamesWhenReady(Mode mode, Path folder) throws Exception {
    var words = new Scripted();
    String store = "jdbc:sqlite:" + folder.resolve("store.db");
    RosterNode a = mode.startFirst(options("a").withStore(store), words.perId);
    nodes.add(a);
    words.write(a.worker(words.perId, "x"), "runs");
    Pid owner = a.system().spawn(self -> self.receive());
    for (int i = 0; i < 30_000; i += 1_000) {
      a.names()
          .registerAll(
              IntStream.range(i, i + 1_000)
                  .boxed()
                  .collect(Collectors.toMap(n -> new ProcessName("n" + n), _ -> owner)));
    }

    RosterNode b = mode.join(a, options("b").withStore(store));
    nodes.add(b);

    assertThat(b.names().count("")).isEqualTo(30_001);
    assertThat(b.membership().self().metadata().arbiterAddress().isPresent())
        .as("it runs Hazelcast, although its workers are in a database")
        .isEqualTo(mode == Mode.DEFAULT);
  }

  @ModeTest(onlyWithVoters = Difference.FULL_RESTART)
  @Tag("slow")
  void a_ready_sole_voter_has_the_names_of_its_log(Mode mode, @TempDir Path folder)
      throws Exception {
    NodeOptions options = options("a").withQuorum("a").withDataDirectory(folder);
    RosterNode before = mode.startFirst(options);
    nodes.add(before);
    Lease lease = before.lease(Duration.ofHours(1));
    assertThat(lease.lock("job", Duration.ZERO)).isPresent(); // or the stop would revoke it
    IntStream.range(0, 9_999)
        .mapToObj(i -> lease.registerAsync("n" + i, Map.of()))
        .toList()
        .forEach(CompletableFuture::join);
    before.crash();

    assertThat(start(options).names().count("")).isEqualTo(9_999);
  }

  @Test
  void a_registration_in_the_start_of_a_module_waits_for_the_quorum() throws Exception {
    var a = new FutureTask<>(() -> start(TemporaryDisk.ifVoter(voter("a")), registering));
    Thread.startVirtualThread(a);
    var seed = HostPort.of(first.get().gossipAddress());

    start(TemporaryDisk.ifVoter(voter("b").withSeeds(List.of(seed))), registering);

    assertThat(a).succeedsWithin(TIMEOUT);
    assertThat(results).hasSize(2).hasOnlyElementsOfType(Registration.Registered.class);
  }

  @Test
  void the_modules_of_a_test_cluster_get_the_quorum_too() {
    var voters = Stream.of("a", "b", "c").map(StartingNodeIT::voter);
    try (var _ = TestCluster.start(voters.toList(), registering)) {
      assertThat(results).hasSize(3).hasOnlyElementsOfType(Registration.Registered.class);
    }
  }

  /** The usual timeout of a registration begins only after the wait. */
  private static NodeOptions voter(String name) {
    return NodeOptions.loopback(name)
        .withStore("memory")
        .withQuorum("a", "b", "c")
        .withNames(NamesOptions.DEFAULT.withRegisterTimeout(Duration.ofNanos(1)));
  }

  private static NodeOptions options(String name) {
    return NodeOptions.loopback(name)
        .withStore("memory")
        .withNames(NamesOptions.DEFAULT.withRegisterTimeout(TIMEOUT));
  }

  private RosterNode start(NodeOptions options, RosterModule... modules) throws NodeStartException {
    RosterNode node = RosterNode.start(options, modules);
    nodes.add(node);
    return node;
  }
}
