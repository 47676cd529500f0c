package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.server.ServerSignal;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;

@Timeout(120)
final class WorkerProcessIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ProcessName NAME = new ProcessName("meter");
  private static final int MAILBOX_MAX = 3;

  sealed interface Message {}

  record Add(long amount, ReplyTo<Long> replyTo) implements Message {}

  record Cast(long amount) implements Message {}

  record AddAndCrash(long amount, ReplyTo<Long> replyTo) implements Message {}

  record AddWhenIdle(long amount, ReplyTo<Long> replyTo) implements Message {}

  record AskLogName(ReplyTo<String> replyTo) implements Message {}

  private static final class Meter implements GenServer<Long, Message> {

    private long amountWhenIdle;

    private Meter(String amountWhenIdle) {
      this.amountWhenIdle = Long.parseLong(amountWhenIdle);
    }

    @Override
    public Init<Long> init(ProcessContext self) {
      return amountWhenIdle == 0 ? Init.ok(0L) : Init.ok(0L).withIdleTimeout(Duration.ofMillis(50));
    }

    @Override
    public Next<Long> handle(Message message, Long sum) {
      return switch (message) {
        case Add(long amount, ReplyTo<Long> replyTo) -> {
          replyTo.reply(sum + amount);
          yield Next.proceed(sum + amount);
        }
        case Cast(long amount) -> Next.proceed(sum + amount);
        case AddAndCrash(long amount, ReplyTo<Long> replyTo) -> {
          replyTo.reply(sum + amount);
          throw new IllegalStateException("asked to crash");
        }
        case AddWhenIdle(long amount, ReplyTo<Long> replyTo) -> {
          amountWhenIdle = amount;
          replyTo.reply(sum);
          yield Next.proceed(sum + 1).withIdleTimeout(Duration.ofMillis(50));
        }
        case AskLogName(ReplyTo<String> replyTo) -> {
          replyTo.reply(String.valueOf(MDC.get("worker")));
          yield Next.proceed(sum);
        }
      };
    }

    @Override
    public Next<Long> handleSignal(ServerSignal signal, Long sum) {
      return signal instanceof ServerSignal.IdleTimeout
          ? Next.proceed(sum + amountWhenIdle)
          : Next.unhandled(sum);
    }
  }

  private final FleetCluster cluster =
      new FleetCluster(
          MessageTypes.builder().register("meter", Message.class).build(),
          FleetCluster.options(FleetOptions.START_TIMEOUT, Optional.empty()),
          fleet ->
              fleet.register(
                  WorkerType.of(
                          "meter", Meter.class, String.class, (_, amount) -> new Meter(amount))
                      .withMailboxMax(MAILBOX_MAX)));
  private final Node node = cluster.start("a");
  private Pid worker = node.processes.self();

  @BeforeEach
  void start() {
    worker = node.fleet.start(NAME, "meter", "0").orElseThrow();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void a_reply_is_sent_after_its_state_is_stored() {
    cluster.delays = (_, kind) -> kind == Kind.PUT;
    PendingReply<Long> answer = meter().ask(replyTo -> new Add(5, replyTo), TIMEOUT);
    await().atMost(TIMEOUT).until(() -> Optional.of((Object) 5L).equals(state()));
    assertThat(answer.poll()).isEmpty();

    cluster.delays = (_, _) -> false;

    assertThat(answer.await(TIMEOUT)).isEqualTo(new CallResult.Replied<>(5L));
  }

  @Test
  void a_crashed_worker_restarts_with_exactly_the_acknowledged_state() {
    assertThat(add(5)).isEqualTo(5);

    CallResult<Long> lost = meter().call(replyTo -> new AddAndCrash(3, replyTo), TIMEOUT);

    assertThat(lost).isInstanceOf(CallResult.Failed.class);
    await().atMost(TIMEOUT).until(() -> node.names.whereis(NAME).filter(this::isNew).isPresent());
    assertThat(add(0)).isEqualTo(5);
  }

  @Test
  void the_mailbox_fills_once_too_many_messages_wait_for_a_write() {
    cluster.delays = (_, kind) -> kind == Kind.PUT;
    for (int sent = 0; sent < Activation.WAITING_MAX; ) {
      sent += meter().cast(new Cast(1)).equals(SendResult.delivered()) ? 1 : 0;
    }
    var handled = Optional.of((Object) (long) Activation.WAITING_MAX);
    await().atMost(TIMEOUT).until(() -> handled.equals(state()));

    await().atMost(TIMEOUT).until(() -> meter().cast(new Cast(1)) instanceof SendResult.Overloaded);

    assertThat(state()).isEqualTo(handled);
  }

  @Test
  void a_write_does_not_cancel_the_idle_timeout() {
    meter().<Long>call(replyTo -> new AddWhenIdle(100, replyTo), TIMEOUT).orElseThrow();

    await().atMost(TIMEOUT).until(() -> Optional.of((Object) 101L).equals(state()));
  }

  @Test
  void the_idle_timeout_of_init_also_applies_to_a_stored_state() {
    var name = new ProcessName("idle");
    Pid first = node.fleet.start(name, "meter", "7").orElseThrow();
    await().atMost(TIMEOUT).until(() -> Optional.of((Object) 7L).equals(state(first)));

    ServerRef<Message> idle = ServerRef.of(node.processes, new Via(node.names, name));
    var _ = idle.call((ReplyTo<Long> replyTo) -> new AddAndCrash(1, replyTo), TIMEOUT);

    await()
        .atMost(TIMEOUT)
        .until(() -> node.names.whereis(name).flatMap(this::state).equals(Optional.of(14L)));
  }

  @Test
  void the_process_and_the_log_lines_of_its_server_have_the_name_of_the_worker() {
    assertThat(meter().call(AskLogName::new, TIMEOUT)).isEqualTo(new CallResult.Replied<>("meter"));
    assertThat(node.processes.label(worker)).contains("meter");
  }

  private boolean isNew(Pid pid) {
    return !pid.equals(worker);
  }

  private Optional<Object> state() {
    return state(worker);
  }

  private Optional<Object> state(Pid process) {
    return node.processes.state(process, TIMEOUT);
  }

  private long add(long amount) {
    return meter().<Long>call(replyTo -> new Add(amount, replyTo), TIMEOUT).orElseThrow();
  }

  private ServerRef<Message> meter() {
    return ServerRef.of(node.processes, new Via(node.names, NAME));
  }
}
