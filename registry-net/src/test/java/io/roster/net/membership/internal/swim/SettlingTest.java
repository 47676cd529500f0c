package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import io.roster.net.membership.wire.StreamMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettlingTest extends OneMachine {

  private static final Member THIRD = member("third", 1, 0);
  private static final Duration SETTLING = GossipOptions.lan().settling();

  private final List<Duration> comparedAfter = new ArrayList<>();
  private long begunNanos;

  @Test
  void views_are_synced_once_after_a_join() {
    begunNanos = now;
    meet(OTHER);

    run(Duration.ofSeconds(10));

    assertThat(comparedAfter).containsExactly(SETTLING);
  }

  @Test
  void another_join_postpones_the_sync() {
    begunNanos = now;
    meet(OTHER);
    run(Duration.ofSeconds(2));
    meet(PEER);

    run(Duration.ofSeconds(10));

    assertThat(comparedAfter)
        .as("with both members")
        .containsExactly(SETTLING.plusSeconds(2), SETTLING.plusSeconds(2));
  }

  @Test
  void a_later_join_causes_another_sync() {
    begunNanos = now;
    meet(OTHER);
    run(Duration.ofSeconds(4));
    meet(THIRD);

    run(Duration.ofSeconds(10));

    assertThat(comparedAfter)
        .containsExactly(SETTLING, SETTLING.plusSeconds(4), SETTLING.plusSeconds(4));
  }

  private void meet(Member member) {
    // End the sync that the join itself starts.
    opens(packet(member, new Packet.RumorsOnly(), new Rumor.Told(member)))
        .forEach(open -> step(new GossipInput.StreamFailed(open.stream(), false)));
  }

  private void run(Duration time) {
    long until = now + time.toNanos();
    while (swim.wakeNanos() <= until) {
      now = Math.max(now, swim.wakeNanos());
      for (var open : opens(tick())) {
        if (open.first() instanceof StreamMessage.Compare) {
          comparedAfter.add(Duration.ofNanos(now - begunNanos));
        }
        step(new GossipInput.StreamFailed(open.stream(), false));
      }
    }
    now = until;
  }
}
