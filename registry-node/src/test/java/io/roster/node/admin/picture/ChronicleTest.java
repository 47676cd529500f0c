package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.admin.picture.NodeStatus.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChronicleTest {

  private static final NodeId B = new NodeId(new NodeName("b"), 1);
  private static final ProcessName ADA = new ProcessName("ada");
  private static final ProcessName JOE = new ProcessName("joe");

  private long now = 1_000_000;
  private final Chronicle chronicle = new Chronicle(new NodeName("a"), now);

  @BeforeEach
  void join() {
    chronicle.observe(Map.of(B, State.UP), now);
  }

  @Test
  void the_workers_of_a_dead_node_are_counted_until_it_starts_again() {
    chronicle.onGone(ADA, B, true, now);
    chronicle.onGone(JOE, B, true, now);
    after(100, B, State.SUSPECT);
    after(100, B, State.DEAD);
    chronicle.onRunning(ADA, now);
    after(5_000, B, State.DEAD);
    assertThat(nodes()).containsExactly(new NodeStatus("b", State.DEAD, 1, 1, ""));

    chronicle.onRunning(JOE, now);
    after(5_000, new NodeId(B.name(), 2), State.UP);

    assertThat(nodes()).containsExactly(new NodeStatus("b", State.UP, 0, 0, ""));
    assertThat(events())
        .containsExactlyInAnyOrder(
            "a started", "b is dead", "2 workers of b restarted elsewhere", "b started again");
  }

  @Test
  void failures_of_workers_share_one_event_for_half_a_minute() {
    chronicle.onFailure(ADA, "one", now);
    chronicle.onFailure(JOE, "two", now + 29_000);
    chronicle.onFailure(ADA, "three", now + 30_000);

    assertThat(events())
        .containsExactly(
            "a started", "2 failures of workers; last, joe failed: two", "ada failed: three");
  }

  @Test
  void a_second_split_does_not_count_the_workers_of_the_first() {
    chronicle.onGone(ADA, B, true, now);
    after(100, B, State.CUT_OFF);
    chronicle.onRunning(ADA, now);
    after(100, B, State.UP);
    after(100, B, State.CUT_OFF);

    assertThat(nodes()).containsExactly(new NodeStatus("b", State.CUT_OFF, 0, 0, ""));
    assertThat(events()).containsExactly("a started", "b is cut off", "b is back", "b is cut off");
  }

  @Test
  void workers_that_moved_just_before_a_crash_do_not_count_as_restarted() {
    chronicle.onGone(ADA, B, false, now);
    chronicle.onRunning(ADA, now);
    after(100, B, State.DEAD);
    after(5_000, B, State.DEAD);

    assertThat(nodes()).containsExactly(new NodeStatus("b", State.DEAD, 0, 0, ""));
    assertThat(events()).contains("1 worker moved away from b");
  }

  @Test
  void a_refuted_suspicion_is_no_event() {
    after(100, B, State.SUSPECT);
    after(100, B, State.UP);

    assertThat(events()).containsExactly("a started");
  }

  @Test
  void a_node_that_left_is_shown_for_a_minute_and_its_event_for_fifteen() {
    after(100, B, State.LEFT);
    assertThat(nodes()).hasSize(1);
    after(60_000, B, State.LEFT);
    assertThat(nodes()).isEmpty();
    assertThat(events()).contains("b has left");
    after(15 * 60_000, B, State.LEFT);
    assertThat(events()).isEmpty();
  }

  private void after(long millis, NodeId node, State state) {
    now += millis;
    chronicle.observe(Map.of(node, state), now);
  }

  private List<NodeStatus> nodes() {
    return chronicle.nodes(_ -> true, Map.of(), now);
  }

  private List<String> events() {
    return chronicle.events().stream().map(Chronicle.Event::text).toList();
  }
}
