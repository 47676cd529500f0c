package io.roster.net.transport.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class TlsTasksTest {
  @Test
  void the_oldest_open_connection_goes_first() throws InterruptedException {
    var tasks = new TlsTasks();
    var gate = new CompletableFuture<Boolean>();
    var done = new LinkedBlockingQueue<String>();
    tasks.of(new EmbeddedChannel()).execute(gate::join);
    var closed = new EmbeddedChannel();
    tasks.of(closed).execute(() -> done.add("closed"));
    var older = tasks.of(new EmbeddedChannel());
    tasks.of(new EmbeddedChannel()).execute(() -> done.add("newer"));
    older.execute(() -> done.add("older"));
    var _ = closed.close();

    gate.complete(true);

    assertThat(List.of(done.take(), done.take())).containsExactly("older", "newer");
  }
}
