package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node whose running workers would need several times its heap. */
@Tag("slow")
class SmallHeapIT {

  private static final int IDS = 1_500;
  private static final int STATE_CHARS = 200_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Replies with the length of the previous text. */
  record Fill(int chars, ReplyTo<Integer> replyTo) {}

  static final class Text implements Worker<String, Fill> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(Fill fill, String state) {
      fill.replyTo().reply(state.length());
      return Next.proceed("x".repeat(fill.chars()));
    }
  }

  @Test
  @Timeout(600)
  void the_least_recently_used_workers_are_passivated_early(@TempDir Path folder) throws Exception {
    run(SmallHeapIT.class, "-Xmx160m", folder);
  }

  @Test
  @Timeout(600)
  void a_node_stores_more_sends_and_timers_than_its_heap_holds_and_handles_them_after_a_restart(
      @TempDir Path folder) throws Exception {
    run(BacklogNode.class, "-Xmx96m", folder);
  }

  private static void run(Class<?> main, String heap, Path folder) throws Exception {
    Path log = folder.resolve("node.log");
    var node =
        new ChildJvm()
            .options(List.of(heap, "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1"))
            .builder(main.getName(), List.of("jdbc:sqlite:" + folder.resolve("workers.db")))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exitCode = node.waitFor();

      assertThat(exitCode).as(Files.readString(log)).isZero();
    } finally {
      node.destroyForcibly();
    }
  }

  public static void main(String[] args) throws Exception {
    var type =
        WorkerType.perId("text", Text.class, _ -> new Text()).withIdleTimeout(Duration.ofDays(1));
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore(args[0]), type)) {
      for (int id = 0; id < IDS; id++) {
        assertThat(fill(node.worker(type, "id" + id), STATE_CHARS)).isZero();
      }
      assertThat(node.names().whereis("text/id0")).isEmpty();
      for (int id = 0; id < IDS; id += 50) {
        assertThat(fill(node.worker(type, "id" + id), 0)).isEqualTo(STATE_CHARS);
      }
    }
  }

  private static int fill(WorkerRef<Fill> worker, int chars) {
    return worker.<Integer>call(reply -> new Fill(chars, reply), TIMEOUT).orElseThrow();
  }
}
