package io.roster.junit;

import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.ServerRef;
import io.roster.junit.Scripted.Message;
import io.roster.junit.Scripted.Script;
import io.roster.node.locks.HeldLock;
import io.roster.node.toolbox.Toolbox;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that is refused after its handler has run, here because of a full outbox. */
class LateRefusalTest {
  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type =
      words.perId.withOutboxMax(1).withExactlyOnce();

  /** No node has its role, so sends to it stay in the outbox. */
  private final WorkerType<List<String>, Message, String> absent =
      WorkerType.perId("absent", Scripted.Words.class, worker -> words.new Words(worker))
          .withRole("none");

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(1, it -> it.message("script", Message.class), type, absent);

  private final WorkerRef<Message> shop = cluster.worker(type, "shop");

  private void send(Scripted.Turn turn) {
    turn.worker().send(absent, "1", words.add("receipt"));
  }

  private void charge(Scripted.Turn turn) {
    words.write(turn.worker().worker(type, "wallet"), "paid");
  }

  private CallFailure refuse(Script script) {
    shop.cast(words.tell(this::send));
    return failureOf(
        words.call(
            shop,
            turn -> {
              script.run(turn);
              send(turn);
              Scripted.replyWords(turn);
            }));
  }

  @Test
  void a_call_that_has_not_run_leaves_no_message_timer_or_new_id() {
    var failure =
        refuse(
            turn -> {
              var self = turn.worker().self();
              var _ = self.send(self.pid(), words.add("message"));
              turn.worker().sendAfter(Duration.ofSeconds(1), words.add("timer"));
              turn.worker().worker(type, "new").cast(words.add("cast"));
            });
    cluster.advance(Duration.ofSeconds(2));

    assertThat(failure.certainlyNotRun()).isTrue();
    assertThat(words.read(shop)).isEmpty();
    assertThat(cluster.node().exists(type, "new")).isFalse();
  }

  @Test
  void a_call_behind_a_send_that_has_no_room_does_not_leave() {
    var failure =
        refuse(
            turn -> {
              send(turn);
              charge(turn);
            });

    assertThat(failure.certainlyNotRun()).isTrue();
    assertThat(cluster.node().exists(type, "wallet")).isFalse();
  }

  @Test
  void a_handler_whose_call_has_left_may_have_run_and_is_not_repeated() {
    assertThat(refuse(this::charge).certainlyNotRun()).isFalse();

    assertThat(words.read(cluster.worker(type, "wallet"))).containsExactly("paid");
  }

  static Stream<Named<Script>> effects() {
    var name = new ProcessName("taken");
    return Stream.of(
        Named.of("global name", it -> it.worker().names().register(name, it.worker().self().pid())),
        Named.of("local name", it -> it.worker().self().register(name)),
        Named.of("subscription", it -> it.worker().subscribe("news")),
        Named.of("process", it -> it.worker().self().spawn(_ -> {})),
        Named.of("lock", it -> Toolbox.of(it.worker().self().system()).locks().tryLock("lock")));
  }

  @ParameterizedTest
  @MethodSource("effects")
  void a_handler_with_an_effect_that_cannot_be_undone_may_have_run(Script effect) {
    assertThat(refuse(effect).certainlyNotRun()).isFalse();
  }

  @Test
  void a_handler_that_has_released_an_earlier_lock_may_have_run() {
    var lock = new CompletableFuture<HeldLock>();
    var locks = cluster.node().locks();
    shop.cast(words.tell(_ -> lock.complete(locks.lock("lock", Scripted.TIMEOUT).orElseThrow())));

    assertThat(refuse(_ -> lock.resultNow().close()).certainlyNotRun()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop", "desk"})
  void a_request_that_a_handler_has_passed_on_may_have_run(String first) {
    shop.cast(words.tell(this::send));
    var _ = words.read(cluster.worker(type, first));
    ServerRef<Message> plain = cluster.node().names().ref(type.nameOf(first).value());

    Script passOn =
        turn -> {
          turn.words().add("ordered");
          turn.worker().worker(type, "shop").cast(words.ask(turn.reply(), this::send));
        };

    var result = plain.<List<String>>call(reply -> words.ask(reply, passOn), Scripted.TIMEOUT);

    assertThat(failureOf(result)).isInstanceOf(CallFailure.ServerDown.class);
    assertThat(failureOf(result).certainlyNotRun()).isFalse();
    assertThat(words.read(cluster.worker(type, first))).containsExactly("ordered");
  }

  @ParameterizedTest(name = "durable: {0}")
  @ValueSource(booleans = {true, false})
  void a_timer_whose_call_has_left_is_not_repeated_for_a_full_outbox(boolean isDurable) {
    shop.cast(words.tell(this::send));
    var bill =
        words.tell(
            turn -> {
              charge(turn);
              send(turn);
            });
    shop.cast(
        isDurable
            ? words.tell(turn -> turn.worker().schedule("bill", Duration.ofSeconds(1), bill))
            : words.tell(turn -> turn.worker().sendAfter(Duration.ofSeconds(1), bill)));

    cluster.advance(Duration.ofSeconds(5));

    assertThat(words.read(cluster.worker(type, "wallet"))).containsExactly("paid");
  }
}
