package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.process.ProcessSystem;
import io.roster.core.support.LocalNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A registry is found by its name. */
class NamedRegistriesTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  @Test
  void a_registry_of_either_kind_is_found_by_its_name() {
    var sessions = new UniqueRegistry<String, Integer>(system()).named("sessions");
    var topics = new DuplicateRegistry<String, Integer>(system()).named("topics");

    assertThat(UniqueRegistry.<String, Integer>of(system(), "sessions")).isSameAs(sessions);
    assertThat(DuplicateRegistry.<String, Integer>of(system(), "topics")).isSameAs(topics);
  }

  @Test
  void an_unknown_name_or_one_of_the_other_kind_is_refused() {
    new UniqueRegistry<String, Integer>(system()).named("sessions");

    assertThatThrownBy(() -> UniqueRegistry.of(system(), "unknown"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("expected the name of a UniqueRegistry, got: \"unknown\", an unknown registry");
    assertThatThrownBy(() -> DuplicateRegistry.of(system(), "sessions"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "expected the name of a DuplicateRegistry, got: \"sessions\", a UniqueRegistry");
  }

  @Test
  void a_name_has_one_registry() {
    new UniqueRegistry<String, Integer>(system()).named("sessions");

    assertThatThrownBy(() -> new DuplicateRegistry<String, Integer>(system()).named("sessions"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("sessions");
  }
}
