package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.CounterModule.Count;
import io.roster.node.CounterModule.Counter;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What modules register, and under which aliases. */
class ModuleSetupTest {

  @Test
  void the_messages_of_a_worker_type_have_its_alias() {
    var setup = setUp(context -> context.worker(counter("tally")));

    assertThat(setup.messageTypes().aliases()).contains("tally");
  }

  @Test
  void messages_keep_the_alias_that_a_module_gave_them() {
    var setup =
        setUp(
            context ->
                context
                    .worker(counter("tally"))
                    .worker(counter("other"))
                    .message("count", CounterModule.Message.class));

    assertThat(setup.messageTypes().aliases()).contains("count").doesNotContain("tally", "other");
  }

  @Test
  void messages_that_two_worker_types_share_need_an_alias_of_their_own() {
    assertThatThrownBy(
            () -> setUp(context -> context.worker(counter("tally")).worker(counter("other"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("[tally, other]")
        .hasMessageContaining("context.message(ALIAS, Message.class)");
  }

  @Test
  void an_object_is_provided_once() {
    assertThatThrownBy(
            () ->
                setUp(context -> context.provide(String.class, "one").provide(String.class, "two")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("java.lang.String: already provided");
  }

  record Page<T>(List<T> items) {}

  record Running(Thread thread) {}

  record Inner(ReplyTo<Page<Thread>> replyTo) {}

  record Inspect(Inner inner, ReplyTo<Running> replyTo) {}

  record Price(ReplyTo<Map<String, BigDecimal>> replyTo) {}

  @Test
  void each_reply_type_that_cannot_be_encoded_causes_one_warning() {
    try (var log = new LogLines(MessageTypes.class)) {
      var setup =
          setUp(it -> it.message("odd-inspect", Inspect.class).message("odd-price", Price.class));
      var _ = setup.messageTypes();
      var _ = setup.messageTypes();

      assertThat(log.all())
          .filteredOn(line -> line.startsWith("WARN message odd-"))
          .satisfiesExactly(
              line -> assertThat(line).contains("odd-inspect (Inner)", "Page<java.lang.Thread>"),
              line -> assertThat(line).contains("odd-inspect (Inspect)", "Running.thread"));
    }
  }

  @Test
  void a_codec_needs_a_form_that_can_be_encoded() {
    var setup =
        setUp(it -> it.codec("run", Running.class, Thread.class, Running::thread, Running::new));

    assertThatThrownBy(setup::messageTypes)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("got: java.lang.Thread");
    assertThatThrownBy(
            () -> setUp(it -> it.codec("run", Thread.class, Thread.class, t -> t, t -> t)))
        .hasMessageContaining("does not convert back");
  }

  private static ModuleSetup setUp(Consumer<ModuleContext> install) {
    return ModuleSetup.of(
        List.of(
            new RosterModule() {
              @Override
              public String name() {
                return "test";
              }

              @Override
              public void install(ModuleContext context) {
                install.accept(context);
              }
            }));
  }

  private static WorkerType<Count, CounterModule.Message, Count> counter(String alias) {
    return WorkerType.of(alias, Counter.class, Count.class, (_, from) -> new Counter(from.value()));
  }
}
