package io.roster.junit.voters;

import io.roster.junit.TestCluster;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.NamesOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Shorthands for the tests. */
final class Voters {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final Duration TTL = Duration.ofSeconds(30);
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
}
