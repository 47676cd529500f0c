package io.roster.net.membership.internal.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.crypto.KeyRotation.Risk;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.KeyReport;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.StreamCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyTableTest {

  private static final NodeId AWAY = id("z");

  private static NodeId id(String name) {
    return new NodeId(new NodeName(name), 1);
  }

  /*
   * "1 2;1>3;-": a has keys 1 (primary) and 2; b has 1, but 3 after a restart; c does not reply.
   */
  private static KeyTable table(String words, NodeId... away) {
    var rows = new ArrayList<KeyReport>();
    char name = 'a';
    for (var word : words.split(";", -1)) {
      boolean silent = word.equals("-");
      var now = word.split(">", -1)[0];
      var next = word.substring(word.indexOf('>') + 1);
      rows.add(
          new KeyReport(
              id(String.valueOf(name++)),
              silent ? List.of() : keys(now),
              silent ? List.of() : keys(next),
              silent ? "no route to host" : ""));
    }
    return new KeyTable(rows, List.of(away));
  }

  private static List<Integer> keys(String word) {
    return Arrays.stream(word.split(" ", -1))
        .filter(key -> !key.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({"1;1;1, true", "1 2;1 2, true", "1 2;2 1, false", "1 2;1, false", "1;-, false"})
  void members_agree_if_they_have_the_same_keys_and_primary_key(String keys, boolean agreed) {
    assertThat(table(keys).agreed()).isEqualTo(agreed);
  }

  @ParameterizedTest(name = "use 2 of {0}: {1}")
  @CsvSource(
      delimiter = '|',
      nullValues = "allowed",
      value = {
        "1 2;1 2|allowed",
        "2 1;1 2|allowed",
        "1 2;1|key 00000002 is missing on b#1",
        "1;1|key 00000002 is missing on a#1, b#1",
        "1 2;-|no reply from b#1",
        "1 2;1 2>2 3|allowed",
        "2 1>1 2;1 2|allowed",
        "1 2;1 2>1|after a restart, key 00000002 is missing on b#1 (override with even-if-not-kept)",
        "1 2;1 2>|after a restart, key 00000002 is missing on b#1 (override with even-if-not-kept)",
      })
  void a_missing_key_cannot_be_used(String keys, String refusal) {
    assertThat(table(keys).refusalToUse(2, Set.of())).isEqualTo(Optional.ofNullable(refusal));
  }

  @ParameterizedTest(name = "remove 1 of {0}: {1}")
  @CsvSource(
      delimiter = '|',
      nullValues = "allowed",
      value = {
        "2 1;2 1|allowed",
        "2 1;2|allowed",
        "2 1;1 2|key 00000001 is used for encryption on b#1",
        "2;2|no member has key 00000001",
        "2 1;-|no reply from b#1",
        "2 1>2;2 1>2 1|allowed",
        "2 1;2 1>1 2|after a restart, key 00000001 is used for encryption on b#1"
            + " (override with even-if-not-kept)",
      })
  void a_primary_key_cannot_be_removed(String keys, String refusal) {
    assertThat(table(keys).refusalToRemove(1, Set.of())).isEqualTo(Optional.ofNullable(refusal));
  }

  @Test
  void a_member_that_is_down_blocks_removal_unless_overridden() {
    var table = table("2 1;2 1", AWAY);

    assertThat(table.refusalToRemove(1, Set.of()).orElse(""))
        .contains("override with even-if-away", "z#1");
    assertThat(table.refusalToRemove(1, Set.of(Risk.AWAY))).isEmpty();
  }

  @Test
  void a_member_that_is_down_blocks_use_unless_overridden() {
    var table = table("1 2;1 2", AWAY);

    assertThat(table.refusalToUse(2, Set.of()).orElse("")).contains("unable to rejoin", "z#1");
    assertThat(table.refusalToUse(2, Set.of(Risk.AWAY))).isEmpty();
  }

  @Test
  void the_restart_check_can_be_overridden() {
    var notKept = Set.of(Risk.NOT_KEPT);

    assertThat(table("1 2;1 2>1").refusalToUse(2, notKept)).isEmpty();
    assertThat(table("2 1;2 1>1").refusalToRemove(1, notKept)).isEmpty();
    assertThat(table("1 2;1 2>1", AWAY).refusalToUse(2, notKept).orElse("")).contains("z#1");
    assertThat(table("1;1 2>1").refusalToUse(2, notKept).orElse("")).contains("missing on a#1");
  }

  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource({"1 2, true", "1 2>1 2 3, true", "1 2>1, false", "1 2>2 1, false", "1 2>, false"})
  void keys_are_kept_if_a_restart_has_all_of_them_and_the_same_primary_key(
      String keys, boolean kept) {
    assertThat(table(keys).rows().getFirst().kept()).isEqualTo(kept);
  }

  @Test
  void saved_keys_override_configured_keys(@TempDir Path folder) {
    var memory = new KeyringFile(folder.resolve("keys"));
    var given = new AtomicReference<>(Keyring.of(GossipKey.generate()));
    var keys = new LocalKeys(AWAY, given.get(), Optional.of(memory), given::get);
    var list = KeyOrder.of(KeyOrder.Verb.LIST, 0);
    var before = keys.perform(list);
    var next = GossipKey.generate();
    keys.perform(new KeyOrder(KeyOrder.Verb.INSTALL, next.id(), next.secret()));
    given.set(Keyring.of(next));

    assertThat(before.next()).isEqualTo(before.keys()).hasSize(1);
    assertThat(keys.perform(list).next())
        .isEqualTo(keys.ring().ids())
        .hasSize(2)
        .contains(next.id());
  }

  @Test
  void configured_keys_are_read_for_each_report() {
    var given = new AtomicReference<>(Keyring.of(GossipKey.generate()));
    var keys =
        new LocalKeys(
            AWAY,
            given.get(),
            Optional.empty(),
            () -> {
              if (given.get().isInsecure()) {
                throw new IllegalArgumentException("expected a file that can be read");
              }
              return given.get();
            });
    var list = KeyOrder.of(KeyOrder.Verb.LIST, 0);
    given.set(given.get().with(GossipKey.generate()));
    var changed = keys.perform(list);
    given.set(Keyring.insecure());

    assertThat(changed.next()).hasSize(2).startsWith(changed.keys().getFirst());
    assertThat(keys.perform(list).next()).isEmpty();
    assertThat(keys.perform(list).problem()).isEmpty();
  }

  @Test
  void keys_that_cannot_be_written_are_refused_and_change_nothing(@TempDir Path folder)
      throws IOException {
    var notDirectory = Files.createFile(folder.resolve("file"));
    var memory = new KeyringFile(notDirectory.resolve("keys"));
    var old = Keyring.of(GossipKey.generate());
    var keys = new LocalKeys(AWAY, old, Optional.of(memory), () -> old);
    var next = GossipKey.generate();

    var report = keys.perform(new KeyOrder(KeyOrder.Verb.INSTALL, next.id(), next.secret()));

    assertThat(report.problem()).contains("cannot write the keys");
    assertThat(report.keys()).isEqualTo(old.ids());
    assertThat(keys.ring()).isEqualTo(old);
  }

  @Nested
  class Ring {

    private final GossipKey one = GossipKey.generate();
    private final GossipKey two = GossipKey.generate();

    @Test
    void a_key_can_be_added_used_and_removed() {
      var both = Keyring.of(one).with(two);
      assertThat(both.keys()).containsExactly(one, two);
      assertThat(both.with(two)).isEqualTo(both);

      var used = both.withPrimary(two.id());
      assertThat(used.keys()).containsExactly(two, one);
      assertThat(used.without(one.id()).keys()).containsExactly(two);
      assertThat(used.without(one.id()).without(one.id()).keys()).containsExactly(two);
    }

    @Test
    void invalid_changes_are_rejected() {
      var ring = Keyring.of(one);

      assertThatThrownBy(() -> ring.without(one.id()))
          .hasMessageContaining("cannot remove the primary key");
      assertThatThrownBy(() -> ring.withPrimary(two.id()))
          .hasMessageContaining("expected a key that is installed");
      assertThatThrownBy(() -> Keyring.insecure().with(one))
          .hasMessageContaining("expected a cluster that has keys");
    }

    @Test
    void a_ring_holds_at_most_eight_keys() {
      var ring = Keyring.of(one);
      for (int i = 0; i < 7; i++) {
        ring = ring.with(GossipKey.generate());
      }
      var full = ring;

      assertThatThrownBy(() -> full.with(two))
          .hasMessageContaining("expected at most 8 different gossip keys")
          .hasMessageNotContaining(two.encoded());
    }

    @Test
    void ids_are_eight_digits() {
      assertThat(GossipKey.parseId(GossipKey.text(one.id()))).isEqualTo(one.id());
      assertThatThrownBy(() -> GossipKey.parseId("12"))
          .hasMessageContaining("expected the id of a key");
    }
  }

  @Nested
  class Wire {

    @Test
    void commands_and_reports_round_trip_and_hide_the_secret() throws MalformedGossip {
      var key = GossipKey.generate();
      var command = new KeyOrder(KeyOrder.Verb.INSTALL, key.id(), key.secret());
      var report = new KeyReport(AWAY, List.of(7, -9), List.of(-9, 7), "expected this, got: that");

      assertThat(KeyCodec.command(KeyCodec.encode(command))).contains(command);
      assertThat(KeyCodec.report(KeyCodec.encode(report))).isEqualTo(report);
      assertThat(command.toString())
          .isEqualTo("KeyOrder[INSTALL " + GossipKey.text(key.id()) + "]");
    }

    @Test
    void a_key_command_is_not_a_membership_message() throws MalformedGossip {
      var command = KeyCodec.encode(KeyOrder.of(KeyOrder.Verb.LIST, 0));

      assertThatThrownBy(() -> StreamCodec.decode(command)).isInstanceOf(MalformedGossip.class);
      assertThat(KeyCodec.command(new byte[0])).isEmpty();
      assertThatThrownBy(() -> KeyCodec.command(new byte[] {1, 2, 3}))
          .isInstanceOf(MalformedGossip.class);
    }
  }
}
