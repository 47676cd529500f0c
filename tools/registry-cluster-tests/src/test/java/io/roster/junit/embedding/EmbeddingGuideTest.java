package io.roster.junit.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** The examples of {@code docs/applications/embedding.md}. */
class EmbeddingGuideTest {

  // @start region=closer
  /** Closes a resource when its node leaves. It takes no messages. */
  record Closer(AutoCloseable resource) implements GenServer<AutoCloseable, Void> {
    @Override
    public Init<AutoCloseable> init(ProcessContext self) {
      return Init.ok(resource);
    }

    @Override
    public Next<AutoCloseable> handle(Void message, AutoCloseable state) {
      return Next.proceed(state);
    }

    @Override
    public void terminate(ExitReason reason, AutoCloseable state) throws Exception {
      state.close();
    }
  }

  // @end

  @ModeTest
  void a_top_level_server_cleans_up_when_its_node_leaves(Mode mode) {
    var isClosed = new AtomicBoolean();
    try (var cluster = mode.start(3)) {
      cluster.node("a").system().start(new Closer(() -> isClosed.set(true)));

      cluster.leave("a");

      assertThat(isClosed).isTrue();
    }
  }

  @ModeTest
  void another_node_runs_the_greeter_after_a_crash(Mode mode) {
    try (var cluster = mode.start(3, new HelloNode())) {
      cluster.advance(Duration.ofSeconds(2));
      String first = cluster.nodeOf("greeter");

      cluster.kill(first);
      cluster.advance(Duration.ofSeconds(2));

      var greeter = cluster.node().names().<HelloNode.Greet>ref("greeter");
      String text = greeter.call(reply -> new HelloNode.Greet("Ada", reply));
      assertThat(text).startsWith("Hello Ada, from ").doesNotEndWith("from " + first);
    }
  }
}
