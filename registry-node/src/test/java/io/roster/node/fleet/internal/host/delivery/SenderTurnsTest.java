package io.roster.node.fleet.internal.host.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SenderTurnsTest implements SenderTurns.Senders<Integer> {

  private static final List<Integer> IDS = IntStream.range(0, 100).boxed().toList();

  private long now;
  private final SenderTurns<Integer> turns = new SenderTurns<>(this, 100, () -> now);
  private final Set<Integer> running = new HashSet<>();
  private final List<Integer> started = new ArrayList<>();

  @Test
  void senders_start_as_fast_as_earlier_ones_finish() {
    turns.start(IDS, () -> {});
    turns.tick();
    assertThat(started).hasSize(10);

    running.removeAll(Set.of(0, 1));
    turns.tick();

    assertThat(started).hasSize(12);
  }

  @Test
  void stuck_senders_make_room_until_each_has_had_a_turn() {
    turns.start(IDS, () -> {});

    for (int tick = 0; tick < 20; tick++) {
      now += SenderTurns.TURN_NANOS;
      turns.tick();
      assertThat(running).hasSizeLessThanOrEqualTo(10);
    }

    assertThat(started).isEqualTo(IDS);
  }

  @Override
  public void start(List<Integer> ids, Runnable done) {
    started.addAll(ids);
    running.addAll(ids);
    done.run();
  }

  @Override
  public long bytes(Integer id) {
    return running.contains(id) ? 10 : 0;
  }

  @Override
  public void evict(Integer id) {
    running.remove(id);
  }
}
