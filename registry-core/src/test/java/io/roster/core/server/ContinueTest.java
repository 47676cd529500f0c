package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessReport;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Continuations run before mailbox messages. */
@Timeout(60)
class ContinueTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private final Probe<Boolean> begun = new Probe<>();

  private sealed interface Message {

    /** Counts up to the limit, one step at a time. */
    record CountTo(long limit) implements Message {}

    record Read(ReplyTo<Long> replyTo) implements Message {}
  }

  private final class Steps implements GenServer<Long, Message> {

    @Override
    public Init<Long> init(ProcessContext self) {
      return Init.ok(0L);
    }

    @Override
    public Next<Long> handle(Message message, Long count) {
      return switch (message) {
        case Message.CountTo(long limit) when count == limit -> Next.proceed(count);
        case Message.CountTo _ -> {
          if (count == 0) {
            begun.put(true);
          }
          yield Next.proceed(count + 1).thenContinue(message);
        }
        case Message.Read(var replyTo) -> {
          replyTo.reply(count);
          yield Next.proceed(count);
        }
      };
    }
  }

  @Test
  void continuations_run_before_mailbox_messages() {
    ServerRef<Message> server = node.system().start(new Steps());

    server.cast(new Message.CountTo(1_000_000));
    long count = server.call(Message.Read::new, LocalNode.DEADLINE).orElseThrow();

    assertThat(count).isEqualTo(1_000_000);
  }

  @Test
  void a_kill_stops_an_endless_continuation() {
    ServerRef<Message> server = node.system().start(new Steps());
    Pid pid = server.pid().orElseThrow();
    server.cast(new Message.CountTo(-1));
    begun.next();

    node.system().exit(pid, ExitReason.killed());

    LocalNode.eventually("its code has ended", () -> node.system().stats().zombies() == 0);
    assertThat(node.reports()).allMatch(ProcessReport.Zombie.class::isInstance);
  }
}
