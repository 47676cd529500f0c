package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.membership.GossipOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class WithoutOptionTest {

  private static final List<String> PARTS =
      List.of(
          "repeats",
          "look-around",
          "neighbours",
          "portions",
          "settling",
          "health",
          "confirmations",
          "buddy",
          "verifiers",
          "deaths",
          "pauses",
          "echo");

  @Test
  void disabling_every_part_gives_plain_swim() {
    var bare = GossipOptions.lan();
    for (String part : PARTS) {
      var next = GossipSimCommand.without(bare, part);
      assertThat(next).as(part).isNotEqualTo(bare);
      bare = next;
    }

    assertThat(bare).isEqualTo(GossipSimCommand.without(GossipOptions.lan(), "lifeguard"));
  }
}
