package io.roster.node.hazelcast.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ExclusionsTest {

  private long now;
  private final Exclusions exclusions = new Exclusions(() -> now);

  @Test
  void names_wait_for_a_limited_time_after_the_second_exclusion() {
    exclusions.update(Set.of("a", "b", "c", "d"), Set.of());
    exclusions.update(Set.of("a", "c", "d"), Set.of("b"));
    assertThat(exclusions.areRecent()).isFalse();

    exclusions.update(Set.of("a", "d"), Set.of("b", "c"));
    assertThat(exclusions.areRecent()).isTrue();

    now += Exclusions.WAIT.toNanos();
    exclusions.update(Set.of("a", "d"), Set.of("b", "c"));
    assertThat(exclusions.areRecent()).isFalse();
  }

  @Test
  void a_merge_ends_the_wait() {
    exclusions.update(Set.of("a", "b", "c"), Set.of());
    exclusions.update(Set.of("a"), Set.of("b", "c"));
    exclusions.update(Set.of("a", "b", "c"), Set.of());

    assertThat(exclusions.areRecent()).isFalse();
  }

  @Test
  void a_split_and_its_heal_cause_no_wait() {
    exclusions.update(Set.of("a", "b", "c", "d"), Set.of());
    exclusions.update(Set.of("a", "d"), Set.of());
    exclusions.update(Set.of("a", "d"), Set.of("b", "c"));

    assertThat(exclusions.areRecent()).isFalse();
  }
}
