package io.roster.junit.voters;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration.Registered;
import io.roster.core.signal.Signal;
import io.roster.junit.TestCluster;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.NamesOptions;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Shorthands for the tests. */
final class Voters {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final Duration TTL = Duration.ofSeconds(30);
  static final Map<String, String> ADDRESS = Map.of("address", "web-1:80");
  static final List<String> VOTERS = List.of("a", "b", "c");

  private Voters() {}

  static NodeOptions options(String name, List<String> voters) {
    return NodeOptions.loopback(name)
        .withQuorum(voters.toArray(String[]::new))
        .withClientOwns("*")
        .withNames(NamesOptions.DEFAULT.withRegisterTimeout(TIMEOUT));
  }

  /** Starts the {@link #VOTERS}, and these nodes that do not vote. */
  static TestCluster start(String... others) {
    return TestCluster.start(
        Stream.concat(VOTERS.stream(), Stream.of(others)).map(it -> options(it, VOTERS)).toList());
  }

  static Pid idle(RosterNode node) {
    return node.system().spawn(self -> self.receive(Void.class));
  }

  /** Registers a new process, with {@link #ADDRESS} as its metadata. */
  static Claim own(RosterNode node, String name) {
    assertThat(node.names().register(new ProcessName(name), idle(node), ADDRESS))
        .isInstanceOf(Registered.class);
    return claim(node, name);
  }

  static Claim claim(RosterNode node, String name) {
    return node.names().claim(name).orElseThrow();
  }

  /** Monitors {@code pid} from {@code node}. Dependent stages run as soon as the monitor fires. */
  static CompletableFuture<Signal.Down> afterDown(RosterNode node, Pid pid) {
    var down = new CompletableFuture<Signal.Down>();
    var _ =
        node.system()
            .spawn(
                self -> {
                  var _ = self.monitor(pid);
                  down.complete(self.receive(Signal.Down.class));
                });
    return down;
  }
}
