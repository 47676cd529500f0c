package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StateChange;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Stores have these bytes. A change of the code must keep reading them. */
class StoredMailTest {

  static final Packed MESSAGE = new Packed("t", new byte[] {1, 2});
  static final Alias ADDRESS = new Alias(new NodeId(new NodeName("a"), 3), 4);
  private static final Addressee TO = new Addressee("w", "d");

  /** No two numbers are equal, so that a swap of components shows. */
  static final Mail MAIL =
      new Mail(
          new RememberedCalls(
              List.of(
                  new RememberedCalls.Call(
                      -5, 6, 7, "k", 8, List.of(ADDRESS), Optional.of(MESSAGE), 0, 0)),
              List.of(new RememberedCalls.Mark(9, 10, List.of(11L, 12L), 13))),
          new Receipts(List.of(new Receipts.Receipt(14, 15, 16, 17, 18, 19)), 20),
          new StoredOutbox(21, 22, 23, List.of(new StoredOutbox.Entry(24, TO, 25, MESSAGE))),
          List.of(new StoredTimer("m", 26, 27, 28, MESSAGE, 29, 30, 0, Optional.empty())),
          List.of(
              new DeadLetter(new UUID(31, 32), "s", Optional.of(TO), MESSAGE, "r", 33, 34, true)),
          35,
          36);

  private static final ByteString MAIL_BYTES =
      ByteString.fromHex(
          "0a340a260809100c180e22016b281032100a0c0a016111030000000000000010043a070a01741202"
              + "0102120a0812101418161818201a12100a0c081c101e182020222824302610281a1d082a102c182e"
              + "2215083012060a0177120164183222070a01741202010222160a016d1034183620382a070a017412"
              + "020102303a383c2a2f0a10000000000000001f00000000000000201201731a060a01771201642207"
              + "0a0174120201022a017230423844400130463848");

  static final ByteString PATCH_BYTES = ByteString.fromHex("04020150" + "ac020300");

  static RowBytes row(Optional<String> state) {
    return new RowBytes(
        300,
        List.of("x", "y"),
        2,
        ByteString.copyFromUtf8("L"),
        ByteString.copyFromUtf8("M"),
        state.map(ByteString::copyFromUtf8));
  }

  @Test
  void mail_keeps_its_format() {
    assertThat(MAIL.encode().toByteArray()).isEqualTo(MAIL_BYTES.toByteArray());
    assertThat(Mail.decode(MAIL_BYTES)).usingRecursiveComparison().isEqualTo(MAIL);
  }

  /** The second release reads the bytes as the record, and would drop the rule. */
  @Test
  void mail_with_a_calendar_timer_keeps_its_format_and_is_no_plain_record() {
    var rule = Optional.of(new TickRule("c", ZoneOffset.UTC, true));
    Mail mail =
        Mail.NONE.withTimers(List.of(new StoredTimer("m", 1, 2, 0, MESSAGE, 0, 0, 0, rule)));
    var bytes =
        ByteString.fromHex(
            "00"
                + "0a0012001a00"
                + "221a0a016d100218042a070a017412020102"
                + "4a080a016312015a1801");

    assertThat(mail.encode().toByteArray()).isEqualTo(bytes.toByteArray());
    assertThat(Mail.decode(bytes).timers().getFirst().rule()).isEqualTo(rule);
    assertThatIOException().isThrownBy(() -> bytes.newCodedInput().readTag());
  }

  @Test
  void a_row_keeps_its_format() {
    String header = "11" + "08ac02" + "120178" + "120179" + "1802" + "22014c" + "2a014d";
    var living = ByteString.fromHex("00726f77" + header + "53");
    var deleted = ByteString.fromHex("0064656c" + header);

    assertThat(row(Optional.of("S")).encode()).isEqualTo(living);
    assertThat(RowBytes.decode(living)).isEqualTo(row(Optional.of("S")));
    assertThat(row(Optional.empty()).encode()).isEqualTo(deleted);
    assertThat(RowBytes.decode(deleted)).isEqualTo(row(Optional.empty()));
  }

  @Test
  void a_patch_keeps_its_format() {
    var patch =
        new StateChange(
            List.of(
                new StateChange.Range(4, 2, ByteString.copyFromUtf8("P")),
                new StateChange.Range(300, 3, ByteString.EMPTY)));

    assertThat(patch.encode()).isEqualTo(PATCH_BYTES);
    assertThat(StateChange.decode(PATCH_BYTES)).isEqualTo(patch);
  }
}
