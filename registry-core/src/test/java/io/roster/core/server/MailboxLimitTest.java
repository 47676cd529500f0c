package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.partition.PartitionSupervisor;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mailbox limits from start options. */
@Timeout(60)
class MailboxLimitTest {

  private static final Duration LONG = LocalNode.DEADLINE;

  @RegisterExtension final LocalNode node = new LocalNode();

  private final Tape tape = new Tape();

  /** Fills a mailbox of one while its process is suspended, then sends another message. */
  private SendResult second(Pid pid) {
    node.system().suspend(pid);
    assertThat(node.system().send(pid, "first")).isEqualTo(SendResult.delivered());
    return node.system().send(pid, "second");
  }

  @Test
  void an_agent_has_the_limit_of_its_start_options() {
    Pid pid =
        node.system()
            .start(Agent.of(() -> 0), StartOptions.DEFAULT.withMailboxMax(1))
            .ref()
            .pid()
            .orElseThrow();

    assertThat(second(pid)).isEqualTo(new SendResult.Overloaded(pid, 1));
  }

  @Test
  void a_child_has_the_limit_of_its_specification() {
    var supervisor =
        node.system()
            .start(Supervisor.oneForOne(ChildSpec.worker("tape", Tape::new).withMailboxMax(1)));
    Pid pid = supervisor.child("tape").orElseThrow().pid().orElseThrow();

    assertThat(second(pid)).isEqualTo(new SendResult.Overloaded(pid, 1));
  }

  @Test
  void partitions_have_the_limit_of_their_supervisor() {
    var partitions = node.system().start(PartitionSupervisor.of(_ -> new Tape()).withMailboxMax(1));
    Pid pid = partitions.<Tape.Message>ref("key").pid().orElseThrow();

    assertThat(second(pid)).isEqualTo(new SendResult.Overloaded(pid, 1));
  }

  @Test
  void what_a_server_sends_to_itself_is_not_refused() {
    var server = node.system().start(tape, StartOptions.DEFAULT.withMailboxMax(1));
    var sent = new Probe<List<SendResult>>();

    server.cast(
        new Tape.Do<>(
            _ -> {
              var self = node.system().current().orElseThrow();
              sent.put(
                  List.of(
                      self.send(self.pid(), new Tape.Note(1)),
                      self.send(self.pid(), new Tape.Note(2))));
              return Next.proceed(List.of());
            },
            ReplyTo.of(node.system(), Request.of(node.system()))));

    assertThat(sent.next()).containsOnly(SendResult.delivered());
    assertThat(node.system().stats().refusedMessages()).isZero();
  }

  @Test
  void messages_that_a_server_has_postponed_count_against_the_limit() {
    var server = node.system().start(tape, StartOptions.DEFAULT.withMailboxMax(3));
    Pid pid = server.pid().orElseThrow();

    CallResult<Boolean> hasRoom = postpone(server, 2);
    SendResult result = second(pid);
    node.system().resume(pid);

    assertThat(hasRoom.orElseThrow()).isTrue();
    assertThat(result).isEqualTo(new SendResult.Overloaded(pid, 3));
  }

  @Test
  void a_plain_process_has_the_limit_of_its_start_options() {
    Pid pid =
        node.system()
            .start(
                PlainProcess.of(self -> self.receive(Void.class)),
                StartOptions.DEFAULT.withMailboxMax(1));

    assertThat(second(pid)).isEqualTo(new SendResult.Overloaded(pid, 1));
  }

  @Test
  void messages_that_a_selective_receive_skips_count_against_the_limit() {
    Pid pid =
        node.system()
            .start(
                PlainProcess.of(self -> self.receive(Void.class)),
                StartOptions.DEFAULT.withMailboxMax(100));

    long taken =
        IntStream.range(0, 100_000)
            .filter(i -> node.system().send(pid, i) instanceof SendResult.Delivered)
            .count();

    assertThat(taken).isEqualTo(100);
    assertThat(node.system().info(pid).orElseThrow().mailboxLength()).isEqualTo(100);
  }

  @Test
  void a_skipped_message_makes_room_when_it_is_received() {
    var seen = new Probe<Object>();
    Pid pid =
        node.system()
            .start(
                PlainProcess.of(
                    self -> {
                      while (true) {
                        var _ = self.receive(String.class);
                        seen.put(self.receive());
                      }
                    }),
                StartOptions.DEFAULT.withMailboxMax(2));

    for (int i = 0; i < 10; i++) {
      assertThat(node.system().send(pid, i)).isEqualTo(SendResult.delivered());
      assertThat(node.system().send(pid, "go")).isEqualTo(SendResult.delivered());
      assertThat(seen.next()).isEqualTo(i);
    }
  }

  private CallResult<Boolean> postpone(ServerRef<Tape.Message> server, int messages) {
    return server.call(
        replyTo ->
            new Tape.Do<>(
                _ -> {
                  replyTo.reply(node.system().current().orElseThrow().postponed(messages));
                  return Next.proceed(List.of());
                },
                replyTo),
        LONG);
  }
}
