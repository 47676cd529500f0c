package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.CounterModule.Count;
import io.roster.node.CounterModule.Counter;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.util.List;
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
