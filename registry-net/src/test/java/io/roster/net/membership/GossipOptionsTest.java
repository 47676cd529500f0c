package io.roster.net.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.net.membership.GossipOptions.Extension;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GossipOptionsTest {

  @Test
  void the_memberlist_preset_has_the_lan_defaults_of_memberlist() {
    var options = GossipOptions.memberlistLan();

    assertThat(options.probeInterval()).hasSeconds(1);
    assertThat(options.probesPerInterval()).isOne();
    assertThat(options.probeTimeout()).hasMillis(500);
    assertThat(options.probeRepeats()).isZero();
    assertThat(options.suspicionMin(10)).hasSeconds(4);
    assertThat(options.suspicionMin(100)).hasSeconds(8);
    assertThat(options.confirmations()).isEqualTo(2);
    assertThat(options.gossipInterval()).hasMillis(200);
    assertThat(options.fanout()).isEqualTo(3);
    assertThat(options.retransmitMultiplier()).isEqualTo(4);
    assertThat(options.syncInterval()).hasSeconds(30);
    assertThat(options.streamTimeout()).hasSeconds(10);
    assertThat(Extension.values())
        .filteredOn(options::has)
        .containsExactly(Extension.HEALTH, Extension.CONFIRMATIONS, Extension.BUDDY);
  }

  @Test
  void a_preset_is_found_by_its_name() {
    assertThat(Stream.of("loopback", "lan", "wan", "memberlist-lan").map(GossipOptions::preset))
        .containsExactly(
            GossipOptions.loopback(),
            GossipOptions.lan(),
            GossipOptions.wan(),
            GossipOptions.memberlistLan())
        .doesNotHaveDuplicates();
  }

  @Test
  void an_unknown_preset_is_rejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> GossipOptions.preset("moon"))
        .withMessage("expected a preset of loopback, lan, wan or memberlist-lan, got: \"moon\"");
  }

  @Test
  void changing_one_option_keeps_the_others() {
    var lan = GossipOptions.lan();

    var changed = lan.withConfirmations(1);

    assertThat(changed.confirmations()).isOne();
    assertThat(changed.withConfirmations(3)).isEqualTo(lan);
    assertThat(lan.without(Extension.ECHO)).isNotEqualTo(lan);
  }

  @Test
  void an_invalid_option_is_rejected_with_its_name_and_value() {
    refuses(
        lan -> lan.withForgetAfter(Duration.ZERO), "expected a positive forgetAfter, got: PT0S");
    refuses(lan -> lan.withConfirmations(9), "expected 1 to 8 confirmations, got: 9");
    refuses(lan -> lan.withMembersMax(-1), "expected a positive membersMax, got: -1");
  }

  private static void refuses(UnaryOperator<GossipOptions> change, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> change.apply(GossipOptions.lan()))
        .withMessage(why);
  }
}
